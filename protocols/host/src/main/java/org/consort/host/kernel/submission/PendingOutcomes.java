package org.consort.host.kernel.submission;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds the futures of the submissions that have no outcome yet. It is a circular array indexed by sequence number, so
 * a message needs no node object and no hash lookup. Guarded by the lock of the {@link SubmissionQueue}.
 */
final class PendingOutcomes {

    private static final int INITIAL = 1 << 8;

    private @Nullable Submission<?>[] slots = new Submission<?>[INITIAL];
    private long[] taken = new long[INITIAL];
    private long oldest = 1;
    private long next = 1;

    /**
     * Stores the future for a sequence number, which must be greater than all earlier sequence numbers.
     *
     * @param takenNanos the time of the submission; 0 if the time is not to be recorded
     */
    void add(long seq, Submission<?> future, long takenNanos) {
        while (seq - oldest >= slots.length) {
            grow();
        }
        slots[slot(seq)] = future;
        taken[slot(seq)] = takenNanos;
        next = seq + 1;
    }

    /**
     * Removes the futures of consecutive sequence numbers, starting at {@code seq}, and stores them in the array. An
     * element is null if its sequence number has no future.
     */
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

    /**
     * Returns the time of the submission with the given sequence number, or 0 unless it is pending and its time was
     * recorded.
     */
    long takenNanos(long seq) {
        return seq >= oldest && seq < next && slots[slot(seq)] != null ? taken[slot(seq)] : 0;
    }

    /** Returns the time of the oldest pending submission whose time was recorded, or 0 if there is none. */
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
     * Returns a future that completes with the outcome of the newest submission, or null if that submission already has
     * its outcome. Unlike the user's own future, the user can't complete or cancel it.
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

    /**
     * Returns the number of sequence numbers from the oldest submission without an outcome to the newest submission.
     */
    long span() {
        return next - oldest;
    }

    /** Returns the first sequence number for which {@link #claim} may still return a future. */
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
