package org.consort.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Group;
import org.consort.commands.Extension;

/**
 * The health probes of a node. They need no credentials, so the answers contain the names and states of groups, but no
 * members, addresses or reasons.
 */
enum Probe {
    /** Checks that no group's thread is stuck. If this probe fails, the process should be restarted. */
    LIVE {
        @Override
        void collectFaults(MonitoredNode node, List<String> faults) {
            for (Group group : node.groups()) {
                long silent = group.status().threadSilence().toMillis();
                if (silent > node.timeoutMillis()) {
                    faults.add("the thread of group '" + group.name() + "' has been unresponsive for " + silent / 1000
                            + " s");
                }
            }
        }
    },
    /**
     * Checks that the node is a member of all configured groups, that no group is blocked, that this node's vote counts
     * in each group, that the groups' models are running, and that the checks of the extensions pass.
     */
    READY {
        @Override
        void collectFaults(MonitoredNode node, List<String> faults) {
            Set<String> missing = new TreeSet<>(node.configured().get());
            if (missing.isEmpty() && node.groups().isEmpty()) {
                faults.add("no group is configured");
            }
            for (Group group : node.groups()) {
                missing.remove(group.name());
                Group.Status status = group.status();
                List<Extension.Fault> ofExtensions = status.state() == Group.State.ACTIVE
                        ? node.extensions().get().check(group)
                        : List.of();
                if (status.state() != Group.State.ACTIVE) {
                    faults.add("group '" + group.name() + "' is " + status.state());
                } else if (!ofExtensions.isEmpty()) {
                    ofExtensions.forEach(fault -> faults.add(fault.summary()));
                } else if (!status.areModelsReady()) {
                    faults.add("a model of group '" + group.name() + "' " + describeModels(status));
                } else if (!status.isReady()) {
                    faults.add("the vote of this node in group '" + group.name() + "' does not count");
                }
            }
            missing.forEach(name -> faults.add("group '" + name + "' is not open"));
        }
    },
    /**
     * Checks that the node has no problem that an operator should investigate. This probe can fail even though the node
     * still works.
     */
    HEALTHY {
        @Override
        void collectFaults(MonitoredNode node, List<String> faults) {
            LIVE.collectFaults(node, faults);
            READY.collectFaults(node, faults);
            for (Group group : node.groups()) {
                Group.Status status = group.status();
                if (status.has(Group.Condition.Kind.DISK_FAILING)) {
                    faults.add("the disk of group '" + group.name() + "' is failing");
                } else if (status.has(Group.Condition.Kind.OTHER_GROUP)) {
                    faults.add("group '" + group.name() + "' has found another group with the same name");
                } else if (status.state() == Group.State.ACTIVE && status.has(Group.Condition.Kind.VOTER_MISSING)) {
                    faults.add("group '" + group.name()
                            + "' is missing a voter; further failures that it can tolerate: "
                            + status.failureTolerance());
                } else if (status.isReady() && !status.isHealthy()) {
                    faults.add("group '" + group.name() + "' is ACTIVE with a warning");
                }
            }
        }
    };

    abstract void collectFaults(MonitoredNode node, List<String> faults);

    private static String describeModels(Group.Status status) {
        if (status.has(Group.Condition.Kind.MODEL_FAILED)) {
            return "has failed";
        }
        return status.has(Group.Condition.Kind.MODEL_MISSING) ? "is being replaced" : "is starting";
    }

    /** Returns the name of this probe in URLs and health check tags. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns all faults; empty if the probe succeeds. Returns within two seconds, even if a group hangs. */
    List<String> faults(MonitoredNode node, Watchdog watchdog) {
        return watchdog.ask(() -> {
                    List<String> faults = new ArrayList<>();
                    collectFaults(node, faults);
                    return faults;
                })
                .orElse(List.of("the groups did not report their statistics in time"));
    }
}
