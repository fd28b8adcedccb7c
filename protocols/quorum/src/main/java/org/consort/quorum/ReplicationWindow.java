package org.consort.quorum;

/**
 * How far the leader may replicate beyond the commit position: about what the group can commit in a round trip plus 100
 * ms. The members' send windows usually keep it below that. But each member may always submit a block, and the leader
 * sends each block to all. In a large group on a slow link, that excess has to wait in the log, where it delays no
 * heartbeats and no reads.
 */
final class ReplicationWindow {

    private static final long QUEUE_NANOS = 100_000_000;
    private static final int MIN_BYTES = 32 << 10;
    private static final int INITIAL_BYTES = 128 << 10;

    /** With less traffic than this, a round trip shows the distance, and not a queue. */
    private static final int LOAD_BYTES = 4 << 10;

    private static final long NONE = Long.MAX_VALUE;

    private final RaftLog log;
    private long committed;
    private long released;
    private long inFlightBytes;

    /** The committed bytes, which decay with time. */
    private double recentBytes;

    /** It outlasts a pause, so that the next burst does not start slowly. Only a late commit lowers it. */
    private double limitBytes = INITIAL_BYTES;

    private long updatedNanos;
    private long distanceNanos;

    // One entry at a time is timed.
    private long timed = NONE;
    private long timedNanos;
    private boolean isUnloaded;

    ReplicationWindow(RaftLog log, long committed) {
        this.log = log;
        this.committed = committed;
        this.released = committed;
    }

    /** The last position that may have been sent. */
    long released() {
        return released;
    }

    /** Releases the whole log, because its last entry may be needed to commit anything. */
    void releaseAll() {
        while (released < log.last()) {
            releaseNext();
        }
    }

    /** Call it before the log can be compacted up to this position. */
    void commit(long position) {
        long bytes = log.bytes(committed + 1, (int) (Math.min(position, released) - committed));
        inFlightBytes -= bytes;
        recentBytes += bytes;
        committed = position;
        released = Math.max(released, position);
    }

    /** Releases what fits. Call it at the end of each burst. */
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
