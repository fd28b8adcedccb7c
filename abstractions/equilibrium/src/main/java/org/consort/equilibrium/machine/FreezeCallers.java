package org.consort.equilibrium.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Outcome;

/**
 * The callers at this node that wait for a freeze of one agreement. A batch of callers shares one log entry, and
 * receives the outcome of a freeze that ends at or after that entry. Later callers wait for the next batch, because
 * their proposals may have been held back. Accessed only on the group's thread.
 */
final class FreezeCallers {

    static final int MAX_QUEUED = 4096;

    private static final long NOT_ORDERED = Long.MAX_VALUE;

    private final List<Consumer<Outcome<HeldValue>>> queued = new ArrayList<>();
    private final List<Consumer<Outcome<HeldValue>>> batch = new ArrayList<>();
    private boolean isSubmitting;
    private long batchIndex = NOT_ORDERED;
    private Optional<Outcome<HeldValue>> lastOutcome = Optional.empty();
    private long lastEndIndex;

    void add(Consumer<Outcome<HeldValue>> caller) {
        if (queued.size() < MAX_QUEUED) {
            queued.add(caller);
        } else {
            caller.accept(new Outcome.NotExecuted<>(
                    Outcome.Reason.BUSY, MAX_QUEUED + " calls already wait to freeze this agreement: try again later"));
        }
    }

    /** Returns true if a batch of callers is waiting for a freeze entry that has already been submitted. */
    boolean hasBatch() {
        return !batch.isEmpty();
    }

    /**
     * Moves the queued callers into a new batch, unless the previous batch is still in progress. Returns true if the
     * caller must now submit the batch's log entry.
     */
    boolean startBatch() {
        if (isSubmitting || hasBatch() || queued.isEmpty()) {
            return false;
        }
        batch.addAll(queued);
        queued.clear();
        batchIndex = NOT_ORDERED;
        isSubmitting = true;
        return true;
    }

    /**
     * Records the log index of the batch's entry, or fails the batch if the submission failed. The freeze may already
     * have ended by this time.
     */
    void submitted(Outcome<Long> index) {
        isSubmitting = false;
        if (index.isDone()) {
            batchIndex = index.orThrow();
            replyIfEnded();
        } else {
            reply(batch, index.asFailure());
        }
    }

    /** Returns the batch to the head of the queue, because there was no room for its entry. */
    void postpone() {
        isSubmitting = false;
        queued.addAll(0, batch);
        batch.clear();
    }

    /**
     * Records that a freeze has ended at this log index, and replies to the current batch if its entry is not after
     * that index.
     */
    void ended(long index, Outcome<HeldValue> outcome) {
        lastEndIndex = index;
        lastOutcome = Optional.of(outcome);
        replyIfEnded();
    }

    /** Fails all callers, both batched and queued, with the given outcome. */
    void fail(Outcome<HeldValue> failure) {
        reply(batch, failure);
        reply(queued, failure);
    }

    private void replyIfEnded() {
        if (lastEndIndex >= batchIndex) {
            reply(batch, lastOutcome.orElseThrow());
        }
    }

    private static void reply(List<Consumer<Outcome<HeldValue>>> callers, Outcome<HeldValue> outcome) {
        callers.forEach(caller -> caller.accept(outcome));
        callers.clear();
    }
}
