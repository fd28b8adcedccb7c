package org.consort.host.member;

import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Removes this member from a durable group if its disk can't write a snapshot as fast as the group writes, while a
 * majority keeps up without it. As a member, it would have to throttle all members. Its next incarnation waits for the
 * snapshot, and then catches up like a node that has restarted. Runs on the group's thread.
 */
final class SlowFollower {
    private static final Logger LOG = PlainTextLogger.of(SlowFollower.class);
    private static final String WHY =
            "the group writes faster than this node's disk can take a snapshot, so the others continue without it";

    /**
     * A follower counts as slow only if its snapshot takes this many times as long as the last snapshots of the other
     * voters. The margin is needed because a follower with an equally fast disk may just compact at another time, and
     * the state may have doubled since.
     */
    private static final int SLOWNESS_FACTOR = 4;

    private final MemberContext context;
    private final GroupState state;
    private final LogStorage storage;
    private final MemberLogs logs;
    private long dueNanos = Long.MAX_VALUE;

    SlowFollower(MemberContext context, GroupState state, LogStorage storage, MemberLogs logs) {
        this.context = context;
        this.state = state;
        this.storage = storage;
        this.logs = logs;
    }

    /**
     * Makes this member rejoin if its disk can't write a snapshot as fast as the group writes, and the group can do
     * without this member. Called at every tick while this node is a member.
     */
    void tick(long nowNanos) {
        if (!storage.isSnapshotOutrun()) {
            dueNanos = Long.MAX_VALUE;
            return;
        }
        // A member whose vote counts waits first, because the other members may be about to report that they can't keep
        // up either.
        long patienceNanos = storage.hasBegun() ? context.settings().timing().suspicionNanos() : 0;
        dueNanos = Math.min(dueNanos, nowNanos + patienceNanos);
        if (nowNanos >= dueNanos && isDispensable()) {
            LOG.warn("CONSORT-H417 group={} member={} {}", context.name(), context.self(), WHY);
            context.finish(End.MUST_REJOIN, WHY);
        }
    }

    private boolean isDispensable() {
        return context.isStaying()
                && state.protocol()
                        .leader(state.view())
                        .filter(leader -> !leader.equals(context.self()))
                        .isPresent()
                && logs.doOthersKeepUp(storage.runningSnapshotNanos() / SLOWNESS_FACTOR);
    }
}
