package org.consort.shell;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.ProtocolStack;
import org.consort.commands.AvailableModules;
import org.consort.internal.NameSuggestions;
import org.consort.scheduler.Scheduler;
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
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;
import org.osgi.service.log.LogReaderService;

/** Finds problems with bundles, components and configurations that keep parts of this container from working. */
@Component(service = Problems.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class Problems {

    private static final String OURS = "org.consort.";
    private static final String GROUP_PID = "org.consort.group";
    private static final String NODE_PID = "org.consort.node";
    private static final String SCHEDULER_PID = "org.consort.scheduler";

    /** The property in which Felix File Install keeps where a configuration comes from. */
    private static final String FILE = "felix.fileinstall.filename";

    private static final long LARGEST_FILE_BYTES = 64 << 10;

    /** Factory PIDs, which may have several configurations. */
    private static final Pattern MANY = Pattern.compile("org\\.consort\\.(group|scheduler|transport\\.\\w+)");

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final ConfigurationAdmin configurations;

    private final LastErrors errors;
    private final DeployFolder deploy;

    /** Called by Declarative Services. */
    @Activate
    public Problems(
            BundleContext context,
            @Reference ServiceComponentRuntime components,
            @Reference ConfigurationAdmin configurations,
            @Reference LogReaderService log,
            @Reference DeployFolder deploy) {
        this.context = context;
        this.components = components;
        this.configurations = configurations;
        this.errors = new LastErrors(log);
        this.deploy = deploy;
    }

    /**
     * A problem.
     *
     * @param text what is wrong, in a sentence for the user
     * @param lasting whether it needs intervention; otherwise it may resolve itself
     */
    record Problem(String text, boolean lasting) {

        /** The affected component: the text begins with its name. */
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
        for (ComponentDescriptionDTO description : components.getComponentDescriptionDTOs()) {
            if (description.name.startsWith(OURS)
                    || Stream.of(description.serviceInterfaces).anyMatch(AvailableModules.SERVICES::contains)) {
                if (!description.configurationPolicy.equals("ignore")) {
                    known.addAll(List.of(description.configurationPid));
                }
                components
                        .getComponentConfigurationDTOs(description)
                        .forEach(each -> problem(each).ifPresent(found::add));
            }
        }
        missingNode().ifPresent(found::add);
        lateStart().ifPresent(found::add);
        etcdStart().ifPresent(found::add);
        found.addAll(unreadFiles());
        found.addAll(misnamed());
        deploy.problems().forEach(text -> found.add(new Problem(text, false)));
        unusedPids(known)
                .forEach(pid -> found.add(new Problem(
                        "configuration '" + pid + "' is not used by any component; closest match: "
                                + String.join(", ", NameSuggestions.to(pid, known)),
                        true)));
        found.addAll(invalidFiles());
        found.addAll(groupsNotOpen());
        found.addAll(outdatedFiles());
        found.addAll(schedulers());
        return withoutConsequences(found);
    }

    /** A running node outlives its configuration, so the operator would otherwise find out at the next start. */
    private Optional<Problem> missingNode() {
        return configurations("(service.pid=" + NODE_PID + ")").isEmpty()
                        && !configurations("(service.factoryPid=" + GROUP_PID + ")")
                                .isEmpty()
                ? Optional.of(new Problem(
                        NODE_PID + ": this configuration is missing, and the node can't start without it: create etc/"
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
        return ConfigurationFiles.problems(Path.of(home, "etc"), pids);
    }

    /** Omits the transient problems of a component that has failed. */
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
    private List<Problem> misnamed() {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : configurations("(service.pid=" + OURS + "*)")) {
            String factory = each.getFactoryPid();
            if (factory == null && MANY.matcher(each.getPid()).matches()) {
                found.add(new Problem(
                        "etc/" + each.getPid() + ".cfg is ignored: its name must be " + each.getPid() + "-NAME.cfg",
                        true));
            } else if (DeferredEtcdStart.PID.equals(factory)) {
                found.add(new Problem(
                        "etc/" + each.getPid().replace('~', '-') + ".cfg must be named " + factory
                                + ".cfg: a container has only one etcd front end",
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

    /** Finds configured groups that are not open. The latest error about a group in the log is the reason. */
    private List<Problem> groupsNotOpen() {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : configurations("(service.factoryPid=" + GROUP_PID + ")")) {
            String name = String.valueOf(each.getProperties().get("name")).trim();
            if (!isOpen(Group.class, name)) {
                // Errors from before the last change of the file may no longer apply.
                Optional<String> why = errors.about("group=" + name + " ", changed(each));
                found.add(new Problem(
                        "group '" + name + "' is not open: "
                                + why.map(text -> text.replaceFirst("^\\S+ group=\\S+ can't be joined: ", ""))
                                        .orElse("its node, transport or protocol"
                                                + Optional.ofNullable(each.getProperties()
                                                                .get("protocol"))
                                                        .map(type -> " '" + type + "'")
                                                        .orElse("")
                                                + " is not available yet. If a bundle was removed, install it again"),
                        why.isPresent()));
            }
        }
        return found;
    }

    /** Finds changed files that a running group has refused. */
    private List<Problem> invalidFiles() {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : configurations("(&(service.factoryPid=" + GROUP_PID + ")(" + FILE + "=*))")) {
            String mark = "configuration=" + each.getPid() + " ";
            errors.about(mark, changed(each))
                    .map(text -> text.substring(text.indexOf(mark) + mark.length()))
                    .ifPresent(why ->
                            found.add(new Problem("etc/" + each.getPid().replace('~', '-') + ".cfg " + why, true)));
        }
        return found;
    }

    /** Finds files that still have the old stack of a group, since they can't be written. */
    private List<Problem> outdatedFiles() {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : configurations("(service.factoryPid=" + GROUP_PID + ")")) {
            Dictionary<String, Object> properties = each.getProperties();
            Object file = properties.get(FILE);
            Optional<ProtocolStack> stack = service(
                            Group.class, String.valueOf(properties.get("name")).trim())
                    .map(Group::stack);
            if (file != null && stack.isPresent() && !isWritable(Path.of(URI.create(String.valueOf(file))))) {
                Map<String, String> configured = new TreeMap<>();
                Collections.list(properties.keys())
                        .forEach(key -> configured.put(key, String.valueOf(properties.get(key))));
                String protocol = configured.getOrDefault("protocol", "ring");
                String transport = configured.getOrDefault("transport", "tcp");
                String security = configured.getOrDefault("security", "none");
                ProtocolStack now = stack.get();
                if (!now.protocol().equals(protocol)
                        || !now.transport().equals(transport)
                        || !now.security().equals(security)) {
                    found.add(new Problem(
                            "etc/" + each.getPid().replace('~', '-') + ".cfg can't be written: it has protocol '"
                                    + protocol + "', transport '" + transport + "' and security '" + security
                                    + "', but the group runs on '" + now.protocol() + "', '" + now.transport()
                                    + "' and '" + now.security()
                                    + "'. If all nodes restart, the group reverts to the settings in the file",
                            true));
                }
            }
        }
        return found;
    }

    /** Whether a file can be replaced by another one. */
    private static boolean isWritable(Path file) {
        Path folder = file.toAbsolutePath().getParent();
        return folder != null && Files.isWritable(folder) && folder.toFile().getUsableSpace() > LARGEST_FILE_BYTES;
    }

    /** The time of the last change of a configuration's file, in milliseconds; 0 if that is unknown. */
    private static long changed(Configuration configuration) {
        try {
            Object file = configuration.getProperties().get(FILE);
            return file == null
                    ? 0
                    : Files.getLastModifiedTime(Path.of(URI.create(String.valueOf(file))))
                            .toMillis();
        } catch (IOException | IllegalArgumentException e) {
            // It was just deleted, or does not come from a file.
            return 0;
        }
    }

    /** Finds configured schedulers that are not open, and those whose changed file is invalid. */
    private List<Problem> schedulers() {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : configurations("(service.factoryPid=" + SCHEDULER_PID + ")")) {
            String group =
                    Objects.toString(each.getProperties().get("group"), "").trim();
            boolean isProtected = service(Group.class, group)
                    .filter(open -> !open.stack().security().equals("none"))
                    .isPresent();
            Optional<String> why = errors.about("scheduler=" + group + " ", changed(each))
                    .filter(text -> !isProtected || !text.contains("runs no jobs here"));
            if (why.isPresent() || !isOpen(Scheduler.class, group)) {
                found.add(new Problem(
                        "scheduler of group '" + group + "': "
                                + why.map(text -> text.replaceFirst("^scheduler=\\S* ", ""))
                                        .orElse("waits for the group"),
                        why.isPresent()));
            }
        }
        return found;
    }

    private <T> boolean isOpen(Class<T> type, String name) {
        return service(type, name).isPresent();
    }

    /** The service of a group. */
    private <T> Optional<T> service(Class<T> type, String group) {
        try {
            return context.getServiceReferences(type, null).stream()
                    .filter(reference -> group.equals(reference.getProperty("consort.group")))
                    .findFirst()
                    .map(context::getService);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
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

    /** If the front end has failed, its component has the reason. */
    private Optional<Problem> etcdStart() {
        if (configurations("(service.pid=" + DeferredEtcdStart.PID + ")").isEmpty()) {
            return Optional.empty();
        }
        boolean isOpen = components.getComponentDescriptionDTOs().stream()
                .filter(description -> description.name.startsWith(DeferredEtcdStart.PID + "."))
                .flatMap(description -> components.getComponentConfigurationDTOs(description).stream())
                .anyMatch(component -> component.state == ComponentConfigurationDTO.ACTIVE);
        return !isOpen
                ? Optional.of(new Problem(DeferredEtcdStart.PID + ": is not open yet", false))
                : Optional.empty();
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
            // The service that it waits for is reported as a separate problem, with the actual reason.
            return reason.startsWith("Unable to get service for reference")
                    ? Optional.empty()
                    : Optional.of(new Problem(reason.startsWith(name + ": ") ? reason : name + ": " + reason, true));
        }
        // The node waits only for its configuration, whose problems are reported separately.
        if (component.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE
                && !name.equals("org.consort.host.osgi.NodeComponent")) {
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
                    missing.add(reference.interfaceName + target);
                }
            }
        }
        return String.join(", ", missing);
    }

    /** Returns the message of the innermost cause that was thrown by Consort's code, else that of the innermost cause. */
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
                // An exception with a cause alone repeats the name and the message of that.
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
