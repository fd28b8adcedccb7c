package org.consort.quorum;

import org.jspecify.annotations.Nullable;

/**
 * Prevents a healthy follower from being starved of the leader's bandwidth. A commit needs only the fastest followers.
 * If the leader's link is saturated, they use up its capacity, and another follower falls behind permanently, which
 * delays its reads and its locks. So while a follower lags, the leader sends new entries to the other followers at
 * three quarters of the lagging follower's rate.
 *
 * <p>Throttling would not help a follower whose own link, disk or process is slow. Such a follower is recognized by a
 * rate below a quarter of the group's rate, and is not waited for.
 */
final class FollowerPace {

    private static final long MILLI = 1_000_000;
    private static final long LAG_NANOS = 30 * MILLI;
    private static final long INTERVAL_NANOS = 100 * MILLI;
    private static final long SILENCE_NANOS = 150 * MILLI;

    /**
     * A follower with fewer bytes than this in flight is not limited by the leader's link, so the other followers are
     * not throttled for it.
     */
    private static final long BULK_BYTES = 64 << 10;

    private static final int SLOW_FACTOR = 4;
    private static final long NONE = Long.MAX_VALUE;

    /** The follower's matched position and the group's commit position at some moment. */
    private record Mark(long matched, long committed, long nanos) {}

    private long matched = -1;
    private long matchedNanos;

    /**
     * A committed position that the follower lacks, which is used to measure its lag. {@code timedNanos} is when that
     * measurement began.
     */
    private long timed = NONE;

    private long timedNanos;
    private long lagNanos;

    /** The shortest lag observed, which is attributed to the follower's network latency. */
    private long baseNanos = NONE;

    private Mark interval = new Mark(-1, -1, 0);

    /**
     * The positions at which throttling of the other followers began; null if they are not being throttled for this
     * follower.
     */
    private @Nullable Mark awaited;

    /**
     * The group's commit rate in entries per nanosecond, as last measured while the other followers were not throttled.
     */
    private double groupPace;

    /** Returns the last position that may be sent to the other followers. Call this method at the end of each burst. */
    long limit(Progress follower, long committed, long nowNanos) {
        if (follower.matched() > matched) {
            matched = follower.matched();
            matchedNanos = nowNanos;
            progressed(follower, committed, nowNanos);
        }
        if (timed == NONE && matched < committed) {
            timed = committed;
            timedNanos = nowNanos;
        }
        if (awaited != null && matched >= committed) {
            // Nothing is queued for the follower, so its remaining lag is not caused by queueing. Use that lag as the
            // new baseline.
            baseNanos = lagNanos;
        }
        if (matched >= committed || nowNanos - matchedNanos > SILENCE_NANOS) {
            awaited = null;
        }
        return awaited == null ? NONE : awaited.committed() + (matched - awaited.matched()) * 3 / 4;
    }

    private void progressed(Progress follower, long committed, long nowNanos) {
        if (matched >= timed || timed == NONE) {
            lagNanos = timed == NONE ? 0 : nowNanos - timedNanos;
            baseNanos = Math.min(baseNanos, lagNanos);
            timed = NONE;
        } else {
            lagNanos = Math.max(lagNanos, nowNanos - timedNanos);
        }
        long nanos = nowNanos - interval.nanos();
        if (interval.matched() >= 0 && nanos < INTERVAL_NANOS) {
            return;
        }
        Mark now = new Mark(matched, committed, nowNanos);
        if (awaited == null) {
            groupPace = (double) (committed - interval.committed()) / nanos;
        }
        boolean isHealthy =
                interval.matched() >= 0 && SLOW_FACTOR * (matched - interval.matched()) >= groupPace * nanos;
        if (!isHealthy || lagNanos - baseNanos <= LAG_NANOS || follower.inFlightBytes() < BULK_BYTES) {
            awaited = null;
        } else if (awaited == null) {
            awaited = now;
        }
        interval = now;
    }
}
