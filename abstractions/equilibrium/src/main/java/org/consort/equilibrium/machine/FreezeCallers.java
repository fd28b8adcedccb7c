package org.consort.equilibrium.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Outcome;

/**
 * The callers at this node that wait for a freeze of one agreement. A batch of them shares one log entry, and gets the
 * outcome of a freeze that ends at or after that entry. Later callers wait for the next batch, because their proposals
 * may have been held back. Group's thread.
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

    /** Whether callers wait for an entry that was submitted. */
    boolean hasBatch() {
        return !batch.isEmpty();
    }

    /**
     * Makes the queued callers the next batch, if it is their turn. Returns true if its entry must be submitted now.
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

    /** The batch's entry has this index, or has failed. The freeze may have ended already. */
    void submitted(Outcome<Long> index) {
        isSubmitting = false;
        if (index.isDone()) {
            batchIndex = index.orThrow();
            replyIfEnded();
        } else {
            reply(batch, index.asFailure());
        }
    }

    /** A freeze has ended at this index. */
    void ended(long index, Outcome<HeldValue> outcome) {
        lastEndIndex = index;
        lastOutcome = Optional.of(outcome);
        replyIfEnded();
    }

    /** Gives all callers this outcome. */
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
