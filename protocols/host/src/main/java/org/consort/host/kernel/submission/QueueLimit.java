package org.consort.host.kernel.submission;

import java.util.function.LongSupplier;

/**
 * Bounds the waiting messages of one level by time. A burst is accepted, but a queue that stands for a whole interval
 * shows that submitters are faster than the group, as in CoDel (Nichols and Jacobson 2012). From then on, messages may
 * fill it only with what the group takes in 20 ms, so the writes of the models wait only briefly. Guarded by the lock
 * of the {@link SubmissionQueue}.
 */
final class QueueLimit {

    private static final long MILLI = 1_000_000;
    private static final long QUEUE_NANOS = 20 * MILLI;
    private static final long INTERVAL_NANOS = 100 * MILLI;

    /** A queue that is shorter than this does no harm, so nobody is refused because of it. */
    private static final long HARMLESS_NANOS = 50 * MILLI;

    /**
     * A sender that keeps less than this outstanding limits itself. It is not refused because the group has a slow
     * moment.
     */
    private static final long HARMLESS_BYTES = 512 << 10;

    /** The limit ends when the queue is empty, and nobody has been refused for so long. */
    private static final long CALM_NANOS = 1000 * MILLI;

    private static final long MIN_BYTES = 32 << 10;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private long limitBytes = UNLIMITED;
    private long refusedNanos = Long.MIN_VALUE / 2;

    /** The sequence number of the last message that was accepted, and of the last entry that the protocol has taken. */
    private long acceptedSeq;

    private long takenSeq;

    // Of the current interval.
    private long beganNanos;
    private long takenBytes;
    private long shortestBytes;
    private boolean hasRefused;

    /**
     * Whether a message has to be refused. It is not if no other message waits, so the models can't starve the
     * messages.
     *
     * @param burstBytes how much may wait while nothing is known about the rate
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
     * The protocol has taken a block. A group that is blocked takes none, and so does not change the limit.
     *
     * @param leftBytes how much still waits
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
            // The group had to wait for submitters that it had refused.
            limitBytes += limitBytes / 4;
        }
    }
}
