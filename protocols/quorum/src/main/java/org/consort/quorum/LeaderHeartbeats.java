package org.consort.quorum;

/**
 * Schedules the heartbeats of one leader, and tracks which members have responded. Time is counted in heartbeats, so a
 * pause of the leader is not mistaken for silence of the other members. As a predicate, this class selects the voters
 * that have been in contact since the oldest heartbeat that no quorum has answered.
 */
final class LeaderHeartbeats implements VotePredicate {

    /**
     * A leader without a responding quorum steps down after this many response timeouts at the earliest. If the other
     * members are able to elect a new leader, they do so sooner.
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

    /**
     * Starts to monitor a member's responses. If the member is the former leader whose timeout expired, it counts as
     * having been silent for one timeout already.
     */
    void watch(Progress other) {
        long silentNanos = timer.hasExpiredFor(other.id()) ? timer.timeoutNanos() : 0;
        other.recordContact(count - 1 - silentNanos / intervalNanos, true);
    }

    long nextDeadlineNanos() {
        return lastNanos + intervalNanos;
    }

    /** If the next heartbeat is due, starts it and returns true. */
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
     * Records submitted blocks as contact with the member, for the leader's quorum check. This is needed because, on a
     * slow link, a member's responses queue behind its blocks.
     */
    void submitted(Progress other) {
        other.recordContact(count, false);
    }

    @Override
    public boolean has(int seat) {
        Progress other = targets.find(seat);
        return seat == context.seat() || other != null && other.lastContactBeat() >= oldestUnanswered;
    }

    /** Returns true if a quorum has been in contact since the latest heartbeat. */
    boolean isAnswered() {
        return oldestUnanswered > count;
    }

    /**
     * Records that a quorum has responded. Call this method when the voters that this predicate selects are a quorum.
     */
    void answered() {
        oldestUnanswered = count + 1;
        everAnswered = true;
    }

    /**
     * Returns how long the leader has been waiting for a quorum to respond. Returns 0 until a quorum has responded for
     * the first time, because the round-trip time is unknown until then.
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

    /** Returns the number of heartbeats after which the leader stops waiting for responses. */
    int limit() {
        long nanos = context.settings().electionNanos();
        for (Progress other : targets) {
            nanos = Math.max(nanos, STEP_DOWN_FACTOR * timer.responseNanos(other.id()));
        }
        return (int) (nanos / intervalNanos);
    }

    /** Returns true if a member has not responded for its timeout plus {@code moreBeats} heartbeats. */
    boolean isSilent(Progress other, int moreBeats) {
        return (count - other.answeredBeat() - 1 - moreBeats) * intervalNanos >= timer.timeoutNanos(other.id());
    }
}
