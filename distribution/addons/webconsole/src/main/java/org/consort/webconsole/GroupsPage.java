package org.consort.webconsole;

import jakarta.servlet.Servlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.webconsole.servlet.AbstractServlet;
import org.apache.felix.webconsole.servlet.ServletConstants;
import org.consort.Group;
import org.consort.Health;
import org.consort.Member;
import org.consort.View;
import org.consort.commands.NodeServices;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.owasp.encoder.Encode;

/**
 * A page of the Felix Web Console with the problems of this node and its groups: their stacks and members, and links to
 * Consort's console and to their configuration.
 */
@Component(
        service = Servlet.class,
        property = {
            ServletConstants.PLUGIN_LABEL + "=consort",
            ServletConstants.PLUGIN_TITLE + "=Groups",
            ServletConstants.PLUGIN_CATEGORY + "=Consort"
        })
public final class GroupsPage extends AbstractServlet {

    private static final long serialVersionUID = 1L;
    private static final Collector<CharSequence, ?, String> CELLS =
            Collectors.joining("</td><td>", "<tr><td>", "</td></tr>");

    private final transient NodeServices node;
    private final transient ConfigurationAdmin configurations;

    /** Called by Declarative Services. */
    @Activate
    public GroupsPage(@Reference NodeServices node, @Reference ConfigurationAdmin configurations) {
        this.node = node;
        this.configurations = configurations;
    }

    /** Writes the part of the page between the console's header and footer. */
    @Override
    public void renderContent(HttpServletRequest request, HttpServletResponse response) throws IOException {
        PrintWriter out = response.getWriter();
        writeHealth(node.health().recent(), out);
        List<Group> groups = node.groups();
        out.printf(
                "<p class=\"statline ui-state-highlight\">%s</p>%n",
                groups.isEmpty()
                        ? "This node is not in any group."
                        : "Groups of this node. <a href=\"../../\">Consort's console</a> shows them live.");
        out.println("<table id=\"groups\" class=\"nicetable ui-widget\"><thead><tr>");
        for (String head : List.of("Group", "State", "Members", "Runs on", "")) {
            out.printf("<th class=\"ui-widget-header\">%s</th>", head);
        }
        out.println("</tr></thead><tbody class=\"ui-widget-content\">");
        groups.forEach(group -> out.println(row(group)));
        out.println("</tbody></table>");
    }

    private static void writeHealth(Health health, PrintWriter out) {
        out.printf(
                "<p id=\"health\" class=\"statline %s\">%s</p>%n",
                health.isHealthy() ? "ui-state-highlight" : "ui-state-error", headline(health));
        out.println("<table id=\"problems\" class=\"nicetable ui-widget\"><tbody class=\"ui-widget-content\">");
        for (Health.Problem problem : health.problems()) {
            String severity = problem.severity().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            out.println(Stream.of(severity, problem.subject(), problem.message())
                    .map(Encode::forHtml)
                    .collect(CELLS));
        }
        out.println("</tbody></table>");
    }

    private static String headline(Health health) {
        if (!health.isLive()) {
            return "This node needs a restart.";
        }
        if (!health.isReady()) {
            return "This node is not ready.";
        }
        return health.isHealthy() ? "This node is healthy." : "This node is degraded.";
    }

    private String row(Group group) {
        String name = Encode.forHtml(group.name());
        String configure = pid(group)
                .map(pid -> "<a href=\"configMgr/" + Encode.forHtmlAttribute(Encode.forUriComponent(pid))
                        + "\">Configure</a>")
                .orElse("");
        return List.of(
                        "<a href=\"../../#group=" + name + "\">" + name + "</a>",
                        group.state().name(),
                        members(group),
                        Encode.forHtml(group.stack().toString()),
                        configure)
                .stream()
                .collect(CELLS);
    }

    private static String members(Group group) {
        try {
            View view = group.view();
            return view.members().stream()
                    .map(Member::name)
                    .map(name -> name.equals(group.self().name()) ? name + " (this node)" : name)
                    .map(Encode::forHtml)
                    .collect(Collectors.joining(", "));
        } catch (IllegalStateException e) {
            // No view is installed yet, which the API reports only by this exception.
            return "";
        }
    }

    private Optional<String> pid(Group group) {
        try {
            Configuration @Nullable [] found = configurations.listConfigurations(
                    "(&(service.factoryPid=org.consort.group)(name=" + group.name() + "))");
            return found == null ? Optional.empty() : Optional.of(found[0].getPid());
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("the configuration of group " + group.name() + " can't be read", e);
        }
    }
}
