package org.consort.webconsole;

import jakarta.servlet.Servlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.felix.webconsole.servlet.AbstractServlet;
import org.apache.felix.webconsole.servlet.ServletConstants;
import org.consort.Group;
import org.consort.Member;
import org.consort.View;
import org.consort.internal.osgi.OpenGroup;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.owasp.encoder.Encode;

/**
 * A page of the Felix Web Console with the groups of this node: their stacks and members, and links to Consort's
 * console and to their configuration.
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

    private final transient List<Group> groups = new CopyOnWriteArrayList<>();
    private final transient ConfigurationAdmin configurations;

    /** Called by Declarative Services. */
    @Activate
    public GroupsPage(@Reference ConfigurationAdmin configurations) {
        this.configurations = configurations;
    }

    /** Adds a group to the groups that this page shows. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(OpenGroup open) {
        groups.add(open.group());
    }

    /** Removes a group from the groups that this page shows. */
    public void removeGroup(OpenGroup open) {
        groups.remove(open.group());
    }

    /** Writes the part of the page between the console's header and footer. */
    @Override
    public void renderContent(HttpServletRequest request, HttpServletResponse response) throws IOException {
        PrintWriter out = response.getWriter();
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
        groups.stream().sorted(Comparator.comparing(Group::name)).forEach(group -> out.println(row(group)));
        out.println("</tbody></table>");
    }

    private String row(Group group) {
        String name = Encode.forHtml(group.name());
        // Show the detail in every state, because an active group can have a problem too, for example another group
        // with the same name.
        String state = group.state() + (group.stateDetail().isEmpty() ? "" : ": " + group.stateDetail());
        boolean isHealthy = group.status().isHealthy();
        String configure = pid(group)
                .map(pid -> "<a href=\"configMgr/" + Encode.forHtmlAttribute(Encode.forUriComponent(pid))
                        + "\">Configure</a>")
                .orElse("");
        return List.of(
                        "<a href=\"../../#group=" + name + "\">" + name + "</a>",
                        (isHealthy ? "<div>" : "<div class=\"ui-state-error\">") + Encode.forHtml(state) + "</div>",
                        members(group),
                        Encode.forHtml(group.stack().toString()),
                        configure)
                .stream()
                .collect(Collectors.joining("</td><td>", "<tr><td>", "</td></tr>"));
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
