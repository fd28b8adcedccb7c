package org.consort.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.commands.AvailableModules;
import org.consort.commands.NodeServices;
import org.consort.internal.NameSuggestions;
import org.consort.internal.osgi.ComponentStatus;
import org.consort.internal.osgi.ComponentStatus.Report;
import org.consort.internal.osgi.ComponentStatus.Severity;
import org.consort.internal.osgi.StaleWiring;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Finds problems with bundles, components and configurations that keep parts of this container from working. */
@Component(service = Problems.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class Problems {

    private static final String OURS = "org.consort.";
    private static final String GROUP_PID = "org.consort.group";
    private static final String NODE_PID = "org.consort.node";
    private static final String CONDITION = "osgi.ds.satisfying.condition.target";
    private static final String NODE_COMPONENT = "org.consort.node.NodeComponent";

    /** Matches the factory PIDs of Consort's core, each of which may have several configurations. */
    private static final Pattern MANY = Pattern.compile("org\\.consort\\.(group|transport\\.\\w+)");

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final ConfigurationAdmin configurations;

    private final DeployFolder deploy;
    private final NodeServices node;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<ComponentStatus> statuses = new CopyOnWriteArrayList<>();

    /** Called by Declarative Services. */
    @Activate
    public Problems(
            BundleContext context,
            @Reference ServiceComponentRuntime components,
            @Reference ConfigurationAdmin configurations,
            @Reference DeployFolder deploy,
            @Reference NodeServices node) {
        this.node = node;
        this.context = context;
        this.components = components;
        this.configurations = configurations;
        this.deploy = deploy;
    }

    /**
     * A problem that affects this container.
     *
     * @param text a sentence for the user that describes what is wrong
     * @param lasting whether the problem needs intervention; otherwise it may resolve itself
     */
    record Problem(String text, boolean lasting) {

        /** Returns the name of the affected component, with which the text begins. */
        String part() {
            return text.replaceFirst(": .*", "");
        }
    }

    /** Returns all current problems. */
    List<Problem> found() {
        if (isStarting()) {
            return List.of(new Problem("the container is still starting", false));
        }
        List<Problem> found = new ArrayList<>(new ForeignBundles(context).problems());
        Set<String> known = new TreeSet<>();
        Set<Object> delivered = new HashSet<>();
        Collection<ComponentDescriptionDTO> descriptions = components.getComponentDescriptionDTOs();
        for (ComponentDescriptionDTO description : descriptions) {
            if (description.name.startsWith(OURS)
                    || Stream.of(description.serviceInterfaces).anyMatch(AvailableModules.SERVICES::contains)) {
                if (!description.configurationPolicy.equals("ignore")) {
                    known.addAll(List.of(description.configurationPid));
                }
                for (ComponentConfigurationDTO each : components.getComponentConfigurationDTOs(description)) {
                    problem(each).ifPresent(found::add);
                    if (each.state != ComponentConfigurationDTO.SATISFIED) {
                        delivered.add(each.properties.get(Constants.SERVICE_PID));
                    }
                }
            } else {
                // Report an application's component only if it depends on a Consort condition and has failed. A
                // singleton that has failed at the leader does not run on any node.
                components.getComponentConfigurationDTOs(description).stream()
                        .filter(each -> each.state == ComponentConfigurationDTO.FAILED_ACTIVATION
                                && String.valueOf(each.properties.get(CONDITION))
                                        .contains("=consort/"))
                        .forEach(each -> problem(each).ifPresent(found::add));
            }
        }
        Set<String> factories = pids(descriptions, ComponentStatus.FACTORY_CONFIGURATION);
        Set<String> singles = pids(descriptions, ComponentStatus.SINGLE_CONFIGURATION);
        Predicate<String> isFactory = MANY.asMatchPredicate().or(factories::contains);
        undelivered(delivered, isFactory, singles).forEach(found::add);
        // Check the wiring here although the node reports it too, because stale wiring may hide the node's services
        // from this bundle.
        StaleWiring.find(context).ifPresent(text -> found.add(new Problem(text, true)));
        missingNode().ifPresent(found::add);
        lateStart().ifPresent(found::add);
        found.addAll(unreadFiles());
        found.addAll(misnamed(isFactory, singles));
        node.extensions().refusals().forEach(text -> found.add(new Problem(text, true)));
        deploy.problems().forEach(text -> found.add(new Problem(text, false)));
        unusedPids(known)
                .forEach(pid -> found.add(new Problem(
                        "configuration '" + pid + "' is not used by any component; closest match: "
                                + String.join(", ", NameSuggestions.to(pid, known)),
                        true)));
        reports()
                .filter(report -> report.severity() != Severity.NOTICE)
                .forEach(report -> found.add(new Problem(report.text(), report.severity() == Severity.ERROR)));
        return withoutConsequences(found);
    }

    /** The PIDs of the components that have this {@code NAME=VALUE} property. */
    private static Set<String> pids(Collection<ComponentDescriptionDTO> descriptions, String property) {
        String[] parts = property.split("=", 2);
        return descriptions.stream()
                .filter(description -> parts[1].equals(description.properties.get(parts[0])))
                .flatMap(description -> Stream.of(description.configurationPid))
                .collect(Collectors.toSet());
    }

    /**
     * Reports a missing node configuration. A running node keeps running without it, so the operator would otherwise
     * notice only at the next start.
     */
    private Optional<Problem> missingNode() {
        return configurations("(service.pid=" + NODE_PID + ")").isEmpty()
                        && !configurations("(service.factoryPid=" + GROUP_PID + ")")
                                .isEmpty()
                ? Optional.of(new Problem(
                        NODE_PID + ": this configuration is missing, and the node can't start without it: create "
                                + NODE_PID + ".cfg",
                        false))
                : Optional.empty();
    }

    private List<Problem> unreadFiles() {
        String home = context.getProperty("consort.home");
        if (home == null) {
            return List.of();
        }
        List<String> pids = configurations("(service.pid=" + OURS + "*)").stream()
                .map(Configuration::getPid)
                .toList();
        return ConfigurationFiles.problems(context, Path.of(home, "etc"), pids);
    }

    /** Omits the transient problems of any component that also has a lasting problem. */
    private static List<Problem> withoutConsequences(List<Problem> found) {
        Set<String> failed =
                found.stream().filter(Problem::lasting).map(Problem::part).collect(Collectors.toSet());
        return found.stream()
                .filter(problem -> problem.lasting() || !failed.contains(problem.part()))
                .distinct()
                .toList();
    }

    /**
     * Finds files with wrong names, which have no effect: a factory configuration needs a dash and a name, and a single
     * configuration must not have them.
     */
    private List<Problem> misnamed(Predicate<String> isFactory, Set<String> singles) {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : configurations("(service.pid=" + OURS + "*)")) {
            String factory = each.getFactoryPid();
            if (factory == null && isFactory.test(each.getPid())) {
                found.add(new Problem(
                        "etc/" + each.getPid() + ".cfg is ignored: its name must be " + each.getPid() + "-NAME.cfg",
                        true));
            } else if (singles.contains(factory)) {
                found.add(new Problem(
                        "etc/" + each.getPid().replace('~', '-') + ".cfg must be named " + factory
                                + ".cfg: a container has only one such configuration",
                        true));
            } else if (factory != null && factory.equals(NODE_PID)) {
                found.add(new Problem(
                        "etc/" + each.getPid().replace('~', '-')
                                + ".cfg is ignored: a container has only one node, which is configured in " + NODE_PID
                                + ".cfg",
                        true));
            }
        }
        return found;
    }

    /** Returns the notices for the operator, which do not make the node unhealthy. */
    List<String> notices() {
        return reports()
                .filter(report -> report.severity() == Severity.NOTICE)
                .map(Report::text)
                .toList();
    }

    private Stream<Report> reports() {
        return statuses.stream().flatMap(status -> status.report().stream()).sorted(Comparator.comparing(Report::text));
    }

    /**
     * Finds configurations whose components have not been activated yet, and so cannot report any problem themselves.
     */
    private Stream<Problem> undelivered(Set<Object> delivered, Predicate<String> isFactory, Set<String> singles) {
        return configurations("(service.pid=" + OURS + "*)").stream()
                .filter(each -> each.getFactoryPid() == null
                        ? singles.contains(each.getPid())
                        : isFactory.test(each.getFactoryPid()))
                .filter(each -> !delivered.contains(each.getPid()))
                .map(each -> new Problem(
                        each.getPid()
                                + ": has not been applied yet: if this persists, see the log, check the disk, and look for a component that blocks Config Admin",
                        false));
    }

    /**
     * Whether the container is still starting. Bundles are resolved one after another, so something that is missing now
     * may just not be installed yet.
     */
    private boolean isStarting() {
        String goal = context.getProperty(Constants.FRAMEWORK_BEGINNING_STARTLEVEL);
        FrameworkStartLevel level =
                context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkStartLevel.class);
        return goal != null && level.getStartLevel() < Integer.parseInt(goal);
    }

    private Optional<Problem> lateStart() {
        ServiceReference<DeferredHttpStart> late = context.getServiceReference(DeferredHttpStart.class);
        DeferredHttpStart httpStart = late == null ? null : context.getService(late);
        if (httpStart == null) {
            return Optional.empty();
        }
        return httpStart.isOver()
                ? httpStart.failure().map(why -> new Problem(DeferredHttpStart.PID + ": " + why, true))
                : Optional.of(new Problem(DeferredHttpStart.PID + ": opens when the groups have formed", false));
    }

    private static Optional<Problem> problem(ComponentConfigurationDTO component) {
        String name =
                String.valueOf(component.properties.getOrDefault(Constants.SERVICE_PID, component.description.name));
        if (component.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
            String reason = reason(component.failure);
            // Skip a component that failed only because a service that it needs has failed. That service is reported
            // separately, with the actual reason.
            return reason.startsWith("Unable to get service for reference")
                    ? Optional.empty()
                    : Optional.of(new Problem(reason.startsWith(name + ": ") ? reason : name + ": " + reason, true));
        }
        // Skip the node component. It waits only for its configuration, whose problems are reported separately.
        if (component.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE && !name.equals(NODE_COMPONENT)) {
            return Optional.of(new Problem(name + ": waits for " + waitsFor(component), false));
        }
        return Optional.empty();
    }

    private static String waitsFor(ComponentConfigurationDTO component) {
        List<String> missing = new ArrayList<>();
        for (UnsatisfiedReferenceDTO unsatisfied : component.unsatisfiedReferences) {
            for (ReferenceDTO reference : component.description.references) {
                if (reference.name.equals(unsatisfied.name)) {
                    String target = unsatisfied.target == null ? "" : " " + unsatisfied.target;
                    missing.add(
                            reference.interfaceName.equals(NODE_COMPONENT)
                                    ? "the node"
                                    : reference.interfaceName + target);
                }
            }
        }
        return String.join(", ", missing);
    }

    /**
     * Returns the message of the innermost cause that was thrown by Consort's code, else that of the innermost cause.
     */
    static String reason(String stackTrace) {
        String ours = "";
        String last = "";
        boolean first = false;
        for (String line : stackTrace.lines().toList()) {
            if (first && line.startsWith("\tat org.consort.")) {
                ours = last;
            }
            first = !line.startsWith("\t") && !line.startsWith(" ");
            if (first) {
                String text = line.startsWith("Caused by: ") ? line.substring("Caused by: ".length()) : line;
                // Strip the class names. The message of an exception that only wraps a cause repeats the cause's class
                // name and message.
                last = text.replaceFirst("^([\\w.$]+: )+", "");
            }
        }
        return ours.isEmpty() ? last : ours;
    }

    private Set<String> unusedPids(Set<String> known) {
        Set<String> unusedPids = new HashSet<>();
        for (Configuration each : configurations("(service.pid=" + OURS + "*)")) {
            String pid = each.getFactoryPid() == null ? each.getPid() : each.getFactoryPid();
            if (!known.contains(pid)) {
                unusedPids.add(pid);
            }
        }
        return unusedPids;
    }

    private List<Configuration> configurations(String filter) {
        try {
            Configuration[] all = configurations.listConfigurations(filter);
            return all == null ? List.of() : List.of(all);
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("cannot list configurations: " + e.getMessage(), e);
        }
    }
}
