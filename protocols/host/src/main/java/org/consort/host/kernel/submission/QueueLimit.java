package org.consort.host.kernel.submission;

import java.util.function.LongSupplier;

/**
 * Limits how long user messages of one delivery level wait in the submission queue. A burst is accepted, but a queue
 * that persists for a whole interval shows that the submitters are faster than the group, as in CoDel (Nichols and
 * Jacobson 2012). From then on, messages may fill the queue only with the amount that the group takes in 20 ms, so that
 * the writes of the models wait only briefly. Guarded by the lock of the {@link SubmissionQueue}.
 */
final class QueueLimit {

    private static final long MILLI = 1_000_000;
    private static final long QUEUE_NANOS = 20 * MILLI;
    private static final long INTERVAL_NANOS = 100 * MILLI;

    /** A queueing delay below this time is harmless, and does not activate the limit. */
    private static final long HARMLESS_NANOS = 50 * MILLI;

    /**
     * A queue below this size does not activate the limit. A sender that keeps less than this outstanding limits
     * itself, and should not be rejected because the group is briefly slow.
     */
    private static final long HARMLESS_BYTES = 512 << 10;

    /** The limit is lifted when the queue is empty, and no message has been rejected for this long. */
    private static final long CALM_NANOS = 1000 * MILLI;

    private static final long MIN_BYTES = 32 << 10;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private long limitBytes = UNLIMITED;
    private long refusedNanos = Long.MIN_VALUE / 2;

    /**
     * The sequence number of the last message that was accepted. The next field is that of the last entry that the
     * protocol has taken.
     */
    private long acceptedSeq;

    private long takenSeq;

    // These fields hold the measurements of the current interval.
    private long beganNanos;
    private long takenBytes;
    private long shortestBytes;
    private boolean hasRefused;

    /**
     * Returns true if a message has to be rejected. A message is always accepted if no other message is waiting, so
     * that the models can't starve the messages.
     *
     * @param burstBytes how many bytes may wait while no rate limit is in effect
     */
    boolean refuses(int bytes, long waitingBytes, long burstBytes, LongSupplier clock) {
        if (limitBytes != UNLIMITED && waitingBytes == 0 && clock.getAsLong() - refusedNanos >= CALM_NANOS) {
            limitBytes = UNLIMITED;
            hasRefused = false;
        }
        if (acceptedSeq <= takenSeq) {
            return false;
        } else if (limitBytes == UNLIMITED) {
            return waitingBytes > burstBytes;
        }
        boolean refuses = waitingBytes + bytes > limitBytes;
        if (refuses && !hasRefused) {
            hasRefused = true;
            refusedNanos = clock.getAsLong();
        }
        return refuses;
    }

    void accepted(long seq) {
        acceptedSeq = seq;
    }

    /**
     * Records that the protocol has taken a block, and adapts the limit at the end of an interval. A blocked group
     * takes no blocks, and so does not change the limit.
     *
     * @param leftBytes how many bytes are still waiting
     */
    void taken(long lastSeq, int bytes, long leftBytes, long nowNanos) {
        takenSeq = lastSeq;
        takenBytes += bytes;
        shortestBytes = Math.min(shortestBytes, leftBytes);
        if (nowNanos - beganNanos >= INTERVAL_NANOS) {
            adapt((double) takenBytes / (nowNanos - beganNanos));
            beganNanos = nowNanos;
            takenBytes = 0;
            shortestBytes = leftBytes;
            hasRefused = false;
        }
    }

    private void adapt(double bytesPerNano) {
        if (shortestBytes > (hasRefused ? 0 : Math.max(HARMLESS_BYTES, bytesPerNano * HARMLESS_NANOS))) {
            limitBytes = Math.max(MIN_BYTES, (long) (bytesPerNano * QUEUE_NANOS));
        } else if (hasRefused) {
            // Raises the limit, because the queue ran empty although messages were rejected.
            limitBytes += limitBytes / 4;
        }
    }
}
