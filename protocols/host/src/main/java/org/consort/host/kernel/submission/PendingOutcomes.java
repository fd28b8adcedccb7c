package org.consort.host.kernel.submission;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The futures of submissions that have no outcome yet, in an array by sequence number: no node and no lookup per
 * message. Guarded by the lock of the {@link SubmissionQueue}.
 */
final class PendingOutcomes {

    private static final int INITIAL = 1 << 8;

    private @Nullable Submission<?>[] slots = new Submission<?>[INITIAL];
    private long[] taken = new long[INITIAL];
    private long oldest = 1;
    private long next = 1;

    /**
     * Remembers the future of this sequence number, which is greater than all before.
     *
     * @param takenNanos when it was submitted; 0 if that is not to be remembered
     */
    void add(long seq, Submission<?> future, long takenNanos) {
        while (seq - oldest >= slots.length) {
            grow();
        }
        slots[slot(seq)] = future;
        taken[slot(seq)] = takenNanos;
        next = seq + 1;
    }

    /** Moves the futures of these sequence numbers to the array; null where there is none. */
    void claim(long seq, @Nullable Submission<?>[] into) {
        for (int i = 0; i < into.length; i++) {
            long at = seq + i;
            if (at >= oldest && at < next) {
                into[i] = slots[slot(at)];
                slots[slot(at)] = null;
            }
        }
        while (oldest < next && slots[slot(oldest)] == null) {
            oldest++;
        }
    }

    /** When the submission of this sequence number was made, if it is pending and its time was recorded; else 0. */
    long takenNanos(long seq) {
        return seq >= oldest && seq < next && slots[slot(seq)] != null ? taken[slot(seq)] : 0;
    }

    /** When the oldest pending submission with a recorded time was made; 0 if there is none. */
    long oldestNanos() {
        for (long seq = oldest; seq < next; seq++) {
            long nanos = takenNanos(seq);
            if (nanos != 0) {
                return nanos;
            }
        }
        return 0;
    }

    /**
     * A future of the newest submission. Unlike the user's own future, the user can't complete it. Null if the
     * submission has its outcome.
     */
    @Nullable
    CompletableFuture<?> newest() {
        Submission<?> theirs = oldest < next ? slots[slot(next - 1)] : null;
        if (theirs == null) {
            return null;
        }
        Submission.OfOutcome own = theirs.relay();
        slots[slot(next - 1)] = own;
        return own;
    }

    /** How many sequence numbers lie between the oldest without an outcome and the newest. */
    long span() {
        return next - oldest;
    }

    /** The first sequence number that {@link #claim} may still answer. */
    long oldest() {
        return oldest;
    }

    private void grow() {
        @Nullable Submission<?>[] larger = new Submission<?>[slots.length * 2];
        long[] largerTaken = new long[larger.length];
        for (long seq = oldest; seq < next; seq++) {
            larger[(int) (seq & (larger.length - 1))] = slots[slot(seq)];
            largerTaken[(int) (seq & (larger.length - 1))] = taken[slot(seq)];
        }
        slots = larger;
        taken = largerTaken;
    }

    private int slot(long seq) {
        return (int) (seq & (slots.length - 1));
    }
}
