package org.consort.quorum;

import org.consort.internal.InvariantViolation;

/**
 * Limits how far beyond the commit position the leader may replicate. The limit is about the amount that the group can
 * commit in one round trip plus 100 ms. The members' send windows usually keep the traffic below this limit. But each
 * member may always submit one block, and the leader sends each block to all members. In a large group on a slow link,
 * the excess has to wait in the log, where it does not delay heartbeats or reads.
 */
final class ReplicationWindow {

    private static final long QUEUE_NANOS = 100_000_000;
    private static final int MIN_BYTES = 32 << 10;
    private static final int INITIAL_BYTES = 128 << 10;

    /**
     * The load threshold. With less traffic than this, a measured round trip reflects the network latency, and not
     * queueing.
     */
    private static final int LOAD_BYTES = 4 << 10;

    private static final long NONE = Long.MAX_VALUE;

    private final RaftLog log;
    private long committed;
    private long released;
    private long inFlightBytes;

    /** The number of recently committed bytes, which decays with time. */
    private double recentBytes;

    /**
     * The current limit for the bytes in flight. It does not decay while the group is idle, so that the next burst does
     * not start slowly. Only a late commit lowers it.
     */
    private double limitBytes = INITIAL_BYTES;

    private long updatedNanos;
    private long distanceNanos;

    // The state of the round-trip measurement. Only one entry is timed at a time.
    private long timed = NONE;
    private long timedNanos;
    private boolean isUnloaded;

    ReplicationWindow(RaftLog log, long committed) {
        this.log = log;
        this.committed = committed;
        this.released = committed;
    }

    /** Returns the last position that has been released for sending, and so may have been sent. */
    long released() {
        return released;
    }

    /**
     * Releases the whole log for sending, regardless of the limit, because the last entry may be needed to commit
     * anything.
     */
    void releaseAll() {
        while (released < log.last()) {
            releaseNext();
        }
    }

    /** Records a new commit position. Must be called before the log can be compacted up to that position. */
    void commit(long position) {
        InvariantViolation.check(position > committed, "position %d is committed after %d", position, committed);
        long bytes = log.bytes(committed + 1, (int) (Math.min(position, released) - committed));
        inFlightBytes -= bytes;
        InvariantViolation.check(inFlightBytes >= 0, "%d bytes are in flight at position %d", inFlightBytes, position);
        recentBytes += bytes;
        committed = position;
        released = Math.max(released, position);
    }

    /** Releases as many entries for sending as the limit allows. Call this method at the end of each burst. */
    void advance(long nowNanos) {
        double horizonNanos = QUEUE_NANOS + distanceNanos;
        recentBytes *= horizonNanos / (horizonNanos + Math.max(0, nowNanos - updatedNanos));
        updatedNanos = nowNanos;
        if (committed >= timed) {
            timed = NONE;
            long tripNanos = nowNanos - timedNanos;
            distanceNanos = isUnloaded || distanceNanos == 0 ? tripNanos : Math.min(distanceNanos, tripNanos);
            limitBytes *= Math.min(1, horizonNanos / Math.max(1, tripNanos));
        }
        limitBytes = Math.max(limitBytes, MIN_BYTES + recentBytes);
        while (released < log.last() && inFlightBytes < limitBytes) {
            releaseNext();
        }
        if (timed == NONE && committed < released) {
            timed = released;
            timedNanos = nowNanos;
            isUnloaded = recentBytes + inFlightBytes < LOAD_BYTES;
        }
    }

    private void releaseNext() {
        inFlightBytes += log.at(++released).bytes();
    }
}
