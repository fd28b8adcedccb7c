package org.consort.quorum;

import org.jspecify.annotations.Nullable;

/**
 * Keeps a healthy follower from being starved. A commit needs only the fastest followers. If the leader's link is full,
 * they take their share of it, and another one falls behind for good, with its reads and its locks. So while a follower
 * is behind, the others get new entries at three quarters of its pace.
 *
 * <p>That would not help a follower whose own link, disk or process is slow. It is recognized by a pace below a quarter
 * of the group's.
 */
final class FollowerPace {

    private static final long MILLI = 1_000_000;
    private static final long LAG_NANOS = 30 * MILLI;
    private static final long INTERVAL_NANOS = 100 * MILLI;
    private static final long SILENCE_NANOS = 150 * MILLI;

    /** A follower that lacks less than this is not waiting for the link. */
    private static final long BULK_BYTES = 64 << 10;

    private static final int SLOW_FACTOR = 4;
    private static final long NONE = Long.MAX_VALUE;

    /** The positions at some moment. */
    private record Mark(long matched, long committed, long nanos) {}

    private long matched = -1;
    private long matchedNanos;

    /** A committed position that the follower lacks, and since when. */
    private long timed = NONE;

    private long timedNanos;
    private long lagNanos;

    /** The shortest lag, which is due to its distance. */
    private long baseNanos = NONE;

    private Mark interval = new Mark(-1, -1, 0);

    /** Where the others began to wait for it, if they do. */
    private @Nullable Mark awaited;

    /** Entries per nanosecond, when they last did not. */
    private double groupPace;

    /** Returns the last position that the other followers may be sent. Call it at the end of each burst. */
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
            // Nothing is queued for it, so the rest of its lag has another cause.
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
