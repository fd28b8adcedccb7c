package org.consort.host.kernel.submission;

/**
 * Times this member's atomic blocks from the protocol's taking them to their delivery, to tell whether the group is
 * short of processor time. Submissions then wait for the next frame to wake the group's thread, which saves a context
 * switch and makes the blocks larger. If the time is spent on the network instead, waiting would only add to it.
 * Guarded by the lock of the {@link SubmissionQueue}.
 */
final class BlocksInFlight {

    /** The longest round trip that a submission may have to wait for. */
    private static final long LONGEST_NANOS = 2_000_000;

    /** The shortest round trip grows by this fraction with each measurement, so that it follows a slower group. */
    private static final int AGEING_DIVISOR = 1024;

    private static final long NONE = Long.MAX_VALUE;

    private long takenSeq;
    private long deliveredSeq;
    private long timedSeq = NONE;
    private long timedNanos;
    private long shortestNanos = LONGEST_NANOS;
    private boolean isQueueing;

    /** Records that the protocol has taken the submissions up to this sequence number. */
    void taken(long seq, long nowNanos) {
        takenSeq = seq;
        if (timedSeq == NONE) {
            timedSeq = seq;
            timedNanos = nowNanos;
        }
    }

    /** Records that the submissions up to this sequence number were delivered. */
    void delivered(long seq, long nowNanos) {
        deliveredSeq = Math.max(deliveredSeq, seq);
        if (seq >= timedSeq) {
            long tripNanos = nowNanos - timedNanos;
            timedSeq = NONE;
            shortestNanos = Math.min(tripNanos, shortestNanos + shortestNanos / AGEING_DIVISOR + 1);
            isQueueing = tripNanos > 2 * shortestNanos && tripNanos < LONGEST_NANOS;
        }
    }

    boolean isEmpty() {
        return deliveredSeq >= takenSeq;
    }

    /** Returns true if a block is in flight, and the last timed one spent most of its short round trip in queues. */
    boolean areQueueing() {
        return isQueueing && !isEmpty();
    }
}
