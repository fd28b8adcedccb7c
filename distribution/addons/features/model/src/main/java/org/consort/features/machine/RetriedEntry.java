package org.consort.features.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.spi.model.StateMachineContext;

/**
 * Submits an entry to the log, and keeps it for a retry if the submission fails, for example because the group is busy.
 * Each new entry supersedes the previous one, so only the latest entry is retried.
 */
final class RetriedEntry {

    private final StateMachineContext context;
    private final Runnable onFailure;
    private Optional<ByteBuffer> failed = Optional.empty();
    private long submitted;
    private long answered;

    /**
     * Creates an instance with no pending entry.
     *
     * @param onFailure is called when a submission fails, and must arrange for a call of {@link #retry}
     */
    RetriedEntry(StateMachineContext context, Runnable onFailure) {
        this.context = context;
        this.onFailure = onFailure;
    }

    void submit(ByteBuffer entry) {
        long number = ++submitted;
        failed = Optional.empty();
        context.submit(entry.duplicate(), Delivery.ATOMIC)
                .thenAccept(outcome -> context.execute(() -> {
                    answered = Math.max(answered, number);
                    if (number == submitted && !outcome.isDone()) {
                        failed = Optional.of(entry);
                        onFailure.run();
                    }
                }));
    }

    boolean isInFlight() {
        return answered < submitted;
    }

    boolean hasFailed() {
        return failed.isPresent();
    }

    void retry() {
        failed.ifPresent(this::submit);
    }
}
