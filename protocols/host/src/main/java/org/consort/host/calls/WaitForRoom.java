package org.consort.host.calls;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.consort.NotExecutedException;
import org.consort.Outcome.Reason;
import org.consort.spi.Blocking;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ThreadRole;

/**
 * Blocks a caller whose call was refused because a limit is reached or the node is joining, and repeats the call until
 * it is accepted. A refused call has no effect, and its thread makes no other call meanwhile, so a thread's calls stay
 * in order.
 *
 * <p>The message of a refusal identifies the limit. Callers that wait for the same limit form a queue, and only the
 * first one polls. A new call does not look at that queue, so a fast caller fills the room without a context switch for
 * each call. It can't starve the others, because it goes to the end of the queue as soon as the room is used up. See
 * ADR 76.
 */
public final class WaitForRoom implements RefusalPolicy {

    private static final long MIN_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final long limitNanos;
    private final BooleanSupplier isLeaving;
    private final RefusalLog log;
    private final WaitQueues queues = new WaitQueues();

    /**
     * Creates the policy for one group.
     *
     * @param limitNanos the longest wait of one call
     * @param isLeaving returns true once the node is leaving the group for good, or has left it
     */
    public WaitForRoom(long limitNanos, BooleanSupplier isLeaving, RefusalLog log) {
        this.limitNanos = limitNanos;
        this.isLeaving = isLeaving;
        this.log = log;
    }

    @Override
    public <T> CompletableFuture<T> handle(
            CompletableFuture<T> failed, long timeoutNanos, LongFunction<CompletableFuture<T>> attempt) {
        Optional<NotExecutedException> refusal = refusal(failed);
        if (refusal.isEmpty() || isLeaving.getAsBoolean()) {
            return failed;
        } else if (!isTransient(refusal.get())) {
            report(refusal.get());
            return failed;
        } else if (!ThreadRole.mayWait()) {
            return giveUp(refusal.get(), "A callback can't wait for room: make the call on another thread");
        }
        log.waited();
        return new Call<>(timeoutNanos, attempt).await(refusal.get());
    }

    /**
     * Returns the refusal of a call, unless it was handled here already. A refusal with a cause is final, so that a
     * call that is built on another call does not wait again after that call has given up.
     */
    private static Optional<NotExecutedException> refusal(CompletableFuture<?> call) {
        if (!call.isCompletedExceptionally()) {
            return Optional.empty();
        }
        // Unlike join, handle does not create an exception with a stack trace.
        return Blocking.join(call.handle((value, thrown) -> Optional.ofNullable(thrown)))
                .map(thrown -> thrown instanceof CompletionException ? thrown.getCause() : thrown)
                .filter(NotExecutedException.class::isInstance)
                .map(NotExecutedException.class::cast)
                .filter(refusal -> refusal.getCause() == null);
    }

    private void report(NotExecutedException refusal) {
        // This reason is the group's answer, which may arrive at any time. The code that waits for it reports it.
        if (refusal.reason() != Reason.REFUSED) {
            log.refused(refusal);
        }
    }

    private static boolean isTransient(NotExecutedException refusal) {
        return refusal.reason() == Reason.BUSY || refusal.reason() == Reason.NOT_A_MEMBER;
    }

    private <T> CompletableFuture<T> giveUp(NotExecutedException refusal, String why) {
        NotExecutedException last = new NotExecutedException(refusal.reason(), refusal.detail() + ". " + why, refusal);
        log.refused(last);
        return CallbackFuture.failed(last);
    }

    /** The wait of one call. */
    private final class Call<T> {
        private final long startNanos = System.nanoTime();
        private final long timeoutNanos;
        private final LongFunction<CompletableFuture<T>> attempt;

        Call(long timeoutNanos, LongFunction<CompletableFuture<T>> attempt) {
            this.timeoutNanos = timeoutNanos;
            this.attempt = attempt;
        }

        CompletableFuture<T> await(NotExecutedException first) {
            NotExecutedException refusal = first;
            WaitQueues.Place place = queues.enter(refusal.detail());
            try {
                while (awaitNextAttempt(place)) {
                    CompletableFuture<T> result = attempt.apply(Math.max(1, timeoutNanos - waitedNanos()));
                    Optional<NotExecutedException> again = refusal(result);
                    if (again.filter(WaitForRoom::isTransient).isEmpty()) {
                        again.ifPresent(WaitForRoom.this::report);
                        return result;
                    }
                    refusal = again.get();
                    if (isLeaving.getAsBoolean()) {
                        return giveUp(refusal, "The node began to leave the group while the call was waiting");
                    } else if (!place.isFor(refusal.detail())) {
                        place.leave();
                        place = queues.enter(refusal.detail());
                    }
                }
                return giveUp(
                        refusal,
                        timeoutNanos < limitNanos
                                ? "The call has waited for its whole timeout"
                                : "The call has waited for submission.wait.ms=" + limitNanos / 1_000_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return giveUp(refusal, "The thread was interrupted while it was waiting");
            } finally {
                place.leave();
            }
        }

        /**
         * Waits until the call is the first in its queue or, if it is the first already, pauses. Returns false if its
         * time is up.
         */
        private boolean awaitNextAttempt(WaitQueues.Place place) throws InterruptedException {
            if (place.first().isDone()) {
                // The pause grows with the wait, so that a short wait ends promptly and a long one costs little.
                long pauseNanos = Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, waitedNanos() / 4));
                Blocking.await(new CompletableFuture<>(), Math.min(pauseNanos, remainingNanos()));
            } else {
                Blocking.await(place.first(), remainingNanos());
            }
            return remainingNanos() > 0;
        }

        private long waitedNanos() {
            return System.nanoTime() - startNanos;
        }

        private long remainingNanos() {
            return Math.min(limitNanos, timeoutNanos) - waitedNanos();
        }
    }
}
