package org.consort.testkit.sim;

import java.util.List;
import org.consort.Group;
import org.consort.View;

/** Detects when the nodes of a {@link ClusterSim} are quiescent. */
final class Quiescence {

    private static final long TIMEOUT_NANOS = 5_000 * VirtualClock.MILLI;

    private final ClusterSim sim;
    private final LivenessCheck liveness;
    private long beganNanos;

    Quiescence(ClusterSim sim, LivenessCheck liveness) {
        this.sim = sim;
        this.liveness = liveness;
    }

    LivenessCheck liveness() {
        return liveness;
    }

    /** Starts the wait for quiescence. Called when all faults have ended. */
    void begins() {
        beganNanos = now();
    }

    private long now() {
        return sim.context().clock.nowNanos();
    }

    /**
     * Returns true if, some time after the last fault, no member can continue and the group is allowed to be in that
     * state.
     */
    boolean isBlocked() {
        boolean timedOut = beganNanos > 0 && now() - beganNanos > TIMEOUT_NANOS;
        List<SimNode> alive = sim.alive();
        return timedOut && mayWait(alive.size()) && (liveness.isBlocked(alive) || liveness.isDissolved(alive));
    }

    /**
     * Returns true if the group may still have a reason to wait. An in-memory group must not wait once all nodes are
     * running again, because waiting could not recover any more state. The exceptions are a static policy, which names
     * the nodes that must be present, and a node whose disk was replaced, because it has no record of which other
     * members had the state.
     */
    private boolean mayWait(int alive) {
        return sim.plan().durable()
                || alive < sim.nodes()
                || liveness.hasLostFiles()
                || sim.schedule().policy() == View.Policy.STATIC;
    }

    /**
     * Returns true if all members agree on the view and the state and have no pending requests, or if the group is
     * legitimately blocked or lost.
     */
    boolean isQuiescent() {
        if (sim.isLost() || isBlocked()) {
            return true;
        }
        List<SimNode> alive = sim.alive();
        List<SimNode> in = alive.stream().filter(n -> !n.isLeaving()).toList();
        if (in.isEmpty() || alive.size() > in.size()) {
            return in.isEmpty();
        }
        if (!in.stream().allMatch(SimNode::isActive)
                || sim.running().stream().anyMatch(LogConflicts::wasStoppedByForce)) {
            return false;
        }
        View view = in.get(0).group().view();
        long state = in.get(0).recorder().state();
        return view.size() == in.size()
                && in.stream()
                        .allMatch(n -> n.open() == 0
                                && !n.lacksVote()
                                && n.group()
                                        .status()
                                        .voters()
                                        .equals(in.get(0).group().status().voters())
                                && view.contains(n.group().self())
                                && n.group().view().equals(view)
                                && n.recorder().state() == state);
    }

    /** The status of each node, as text. */
    String describe() {
        StringBuilder all = new StringBuilder();
        for (SimNode node : sim.alive()) {
            Group group = node.group();
            all.append(group.self())
                    .append(' ')
                    .append(group.state())
                    .append(" open=")
                    .append(node.open());
            all.append(node.isActive() ? " " + node.recorder().describe() : "")
                    .append(" \"")
                    .append(group.stateDetail());
            all.append("\"; ");
        }
        return all.toString();
    }
}
