package org.consort.quorum;

/**
 * The heartbeats of one leader, and who has answered them. Time is counted in heartbeats, so a pause of the leader is
 * not mistaken for silence of the others. As a predicate, it has the voters that were heard since the oldest heartbeat
 * that no quorum has answered.
 */
final class LeaderHeartbeats implements VotePredicate {

    /**
     * A leader steps down after this many response timeouts at the earliest. Members that can elect another one do so
     * sooner.
     */
    private static final int STEP_DOWN_FACTOR = 3;

    private final RaftContext context;
    private final ReplicationTargets targets;
    private final ElectionTimer timer;
    private final long intervalNanos;
    private long count;
    private long lastNanos;
    private long oldestUnanswered;
    private boolean everAnswered;

    LeaderHeartbeats(RaftContext context, ReplicationTargets targets, ElectionTimer timer, long nowNanos) {
        this.context = context;
        this.targets = targets;
        this.timer = timer;
        this.intervalNanos = context.heartbeatNanos();
        this.lastNanos = nowNanos;
    }

    /** Starts to wait for a member's answers. The former leader has been silent for one timeout already. */
    void watch(Progress other) {
        long silentNanos = timer.hasExpiredFor(other.id()) ? timer.timeoutNanos() : 0;
        other.recordContact(count - 1 - silentNanos / intervalNanos, true);
    }

    long nextDeadlineNanos() {
        return lastNanos + intervalNanos;
    }

    /** Starts the next heartbeat, and returns true, if it is due. */
    boolean next(long nowNanos) {
        if (nowNanos < nextDeadlineNanos()) {
            return false;
        }
        lastNanos = nowNanos;
        count++;
        return true;
    }

    void recordContact(Progress other) {
        other.recordContact(count, true);
    }

    /**
     * On a slow link, a member's answers queue behind its blocks. So blocks count as well when the leader checks its
     * quorum.
     */
    void submitted(Progress other) {
        other.recordContact(count, false);
    }

    @Override
    public boolean has(int seat) {
        Progress other = targets.find(seat);
        return seat == context.seat() || other != null && other.lastContactBeat() >= oldestUnanswered;
    }

    /** True if a quorum was heard since the latest heartbeat. */
    boolean isAnswered() {
        return oldestUnanswered > count;
    }

    /** The voters that this predicate has are a quorum. */
    void answered() {
        oldestUnanswered = count + 1;
        everAnswered = true;
    }

    /**
     * For how long no quorum has answered. It is 0 before the first answer, which takes a round trip of unknown length.
     */
    long unansweredNanos(long nowNanos) {
        return isAnswered() || !everAnswered
                ? 0
                : (count - oldestUnanswered) * intervalNanos + Math.min(intervalNanos, nowNanos - lastNanos);
    }

    /** True if no quorum has answered for so long that the leader should step down (§6.2). */
    boolean isOverdue() {
        return count - oldestUnanswered + 1 >= limit();
    }

    /** After how many heartbeats the leader gives up waiting. */
    int limit() {
        long nanos = context.settings().electionNanos();
        for (Progress other : targets) {
            nanos = Math.max(nanos, STEP_DOWN_FACTOR * timer.responseNanos(other.id()));
        }
        return (int) (nanos / intervalNanos);
    }

    /** True if a member has not answered for its timeout and this many heartbeats. */
    boolean isSilent(Progress other, int moreBeats) {
        return (count - other.answeredBeat() - 1 - moreBeats) * intervalNanos >= timer.timeoutNanos(other.id());
    }
}
