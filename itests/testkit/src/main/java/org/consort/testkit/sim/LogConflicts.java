package org.consort.testkit.sim;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.View;

/**
 * Checks that no node discards its log to join another group, and resolves conflicts between logs as
 * docs/operations/durable-groups.md recommends.
 */
final class LogConflicts {
    private static final long PATIENCE_NANOS = 1_500 * VirtualClock.MILLI;

    private final ClusterSim sim;

    /** For each node, the timelines (branches of the group's history) that the node has belonged to. */
    private final Map<String, Set<Long>> timelines = new HashMap<>();

    private long dueNanos = Long.MAX_VALUE;

    LogConflicts(ClusterSim sim) {
        this.sim = sim;
    }

    void entered(MemberId member, View view) {
        boolean isJoined = timelines.values().stream().anyMatch(known -> known.contains(view.timeline()));
        boolean isNew = timelines
                .computeIfAbsent(member.name(), name -> new HashSet<>())
                .add(view.timeline());
        if (isNew
                && isJoined
                && sim.plan().durable()
                && !sim.disk(member.name()).isMissing("has-log")) {
            sim.fail(member + " has given up its log to join a group with another ID");
        }
    }

    static boolean wasStoppedByForce(SimNode node) {
        return node.group().state() == Group.State.LEFT
                && node.group().stateDetail().contains("with a new group ID");
    }

    /**
     * Called when all faults have ended. Enables the simulated operator only if the schedule has forced the group or
     * damaged a disk, because a group must otherwise recover by itself.
     */
    void begin() {
        if (sim.schedule().faults().stream()
                .map(Schedule.Timed::fault)
                .anyMatch(fault -> fault instanceof Fault.Force
                        || fault instanceof Fault.Kill kill && kill.disk() != Fault.DiskFate.KEPT)) {
            dueNanos = sim.context().clock.nowNanos();
        }
    }

    /**
     * Acts as the operator. First restarts the nodes that stopped because the group was forced, since a crash may have
     * undone the force. Then keeps the group that was forced most often, and removes the logs that this group rejects.
     */
    void resolve() {
        if (sim.context().clock.nowNanos() < dueNanos) {
            return;
        }
        dueNanos = sim.context().clock.nowNanos() + PATIENCE_NANOS;
        for (SimNode node : sim.running()) {
            if (wasStoppedByForce(node)) {
                node.process().kill(true);
                node.disk().delete("abandoned");
                sim.start(node.process().name());
            }
        }
        Optional<SimNode> kept = sim.alive().stream()
                .filter(SimNode::isActive)
                .max(Comparator.comparingLong(node -> node.group().view().timeline()));
        for (SimNode node : sim.alive()) {
            if (kept.isPresent()
                    && node.group().status().has(Group.Condition.Kind.OTHER_GROUP)
                    && isRefused(node, kept.get())) {
                sim.application().movesLogAway(node.process().name());
                sim.crash(node, true);
                sim.operatorWipes(node);
            }
        }
    }

    private static boolean isRefused(SimNode node, SimNode member) {
        return !groupId(node).isEmpty()
                && (!groupId(node).equals(groupId(member))
                        || !node.isActive() && node.group().stateDetail().contains("has committed entries"));
    }

    private static String groupId(SimNode node) {
        return node.isActive()
                ? Long.toHexString(node.group().view().timeline())
                : node.group().statistics().text("storage.group.id", "");
    }
}
