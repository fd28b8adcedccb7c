package org.consort.commands;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.Health;
import org.consort.Health.Problem;
import org.consort.Provisional;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;

/**
 * Collects the problems of a container's groups, extensions and components. The command {@code status}, the probes, the
 * metrics and the consoles all show this list. Thread-safe.
 */
@Provisional
public final class NodeHealth {

    /** How long a monitor waits for a part of the node that hangs. */
    private static final Duration MONITOR_TIMEOUT = Duration.ofMillis(1500);

    private static final long RECENT_NANOS = Duration.ofMillis(500).toNanos();

    private final NodeServices node;
    private final Collection<ProblemSource> sources;
    private final Supplier<List<String>> configuredGroups;
    private final ProblemCheck extensions = new ProblemCheck(
            ProblemCode.EXTENSION_NOT_READY, "the health checks of the extensions", this::ofExtensions);
    private final ProblemCheck components =
            new ProblemCheck(ProblemCode.CHECK_FAILED, "the checks of the bundles and their files", this::ofComponents);
    private final ProblemCheck missingGroups =
            new ProblemCheck(ProblemCode.GROUP_NOT_OPEN, "the queries of Config Admin", this::ofMissingGroups);

    NodeHealth(NodeServices node, Collection<ProblemSource> sources, Supplier<List<String>> configuredGroups) {
        this.node = node;
        this.sources = sources;
        this.configuredGroups = configuredGroups;
    }

    /** Checks the node now. A part that does not answer within the timeout has a problem. */
    public Health now(Duration timeout) {
        return collect(0, timeout);
    }

    /**
     * Returns the health for a monitor, within two seconds. The answers of the extensions and components may be half a
     * second old, so that many clients cost no more than one.
     */
    public Health recent() {
        return collect(RECENT_NANOS, MONITOR_TIMEOUT);
    }

    private Health collect(long maxAgeNanos, Duration timeout) {
        // The groups come first. Otherwise, one that opens or joins meanwhile would count without its other checks.
        List<Group> groups = node.groups();
        List<Problem> found = new ArrayList<>(Health.of(groups).problems());
        List<ProblemCheck.Run> runs = List.of(
                missingGroups.start(groups, maxAgeNanos),
                extensions.start(groups.stream().filter(NodeHealth::isActive).toList(), maxAgeNanos),
                components.start(List.of(), maxAgeNanos));
        runs.forEach(run -> found.addAll(run.await(timeout)));
        return new Health(withoutConsequences(found));
    }

    private static boolean isActive(Group group) {
        return group.state() == Group.State.ACTIVE;
    }

    private List<Problem> ofMissingGroups(List<Group> open) {
        List<String> configured = configuredGroups.get();
        Set<String> missing = new TreeSet<>(configured);
        if (missing.isEmpty() && open.isEmpty()) {
            return List.of(ProblemCode.GROUP_NOT_OPEN.of(
                    "org.consort.group",
                    "no group is configured",
                    "not in any group yet; groups are configured in etc/org.consort.group-NAME.cfg"));
        }
        if (open.size() >= configured.size()) {
            // A group keeps running if an edit of its name is rejected.
            return List.of();
        }
        open.forEach(group -> missing.remove(group.name()));
        return missing.stream()
                .map(name -> ProblemCode.GROUP_NOT_OPEN.of(
                        name, "group '" + name + "' is not open", "group '" + name + "' is not open"))
                .toList();
    }

    private List<Problem> ofExtensions(List<Group> active) {
        Extensions current = node.extensions();
        List<Problem> found = new ArrayList<>();
        for (Group group : active) {
            current.check(group)
                    .forEach(fault -> found.add(
                            ProblemCode.EXTENSION_NOT_READY.of(group.name(), fault.summary(), fault.detail())));
        }
        found.addAll(current.refusals());
        return found;
    }

    private List<Problem> ofComponents(List<Group> none) {
        List<Problem> found = new ArrayList<>(StoppedBundles.problems());
        for (ProblemSource source : sources) {
            try {
                found.addAll(source.problems());
            } catch (RuntimeException | LinkageError e) {
                String name = source.getClass().getName();
                found.add(ProblemCode.CHECK_FAILED.of(name, name + " can't report its problems: " + e));
            }
        }
        return found;
    }

    /** Omits what a file or component is waiting for, if it has also failed. */
    private static List<Problem> withoutConsequences(List<Problem> found) {
        Set<String> failed = found.stream()
                .filter(problem -> problem.isLasting() && problem.severity() != Health.Severity.NOTICE)
                .map(Problem::subject)
                .collect(Collectors.toSet());
        Set<String> waiting = Set.of(ProblemCode.COMPONENT_WAITING.name(), ProblemCode.CONFIGURATION_PENDING.name());
        return found.stream()
                .filter(problem -> !waiting.contains(problem.code()) || !failed.contains(problem.subject()))
                .toList();
    }
}
