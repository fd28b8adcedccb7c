package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.spi.Blocking;

/**
 * How long a call may wait. For an interruptible call, an interrupt ends the wait as a timeout does, and the flag stays
 * set. As a result, only public methods have to deal with {@link InterruptedException}; see {@link #orInterrupted}.
 *
 * @param isStandby whether this is a candidate's wait for leadership, which blocks no call of the application and
 *     therefore causes no outage warning
 */
record Deadline(long startNanos, long limitNanos, boolean isInterruptible, boolean isStandby) {

    /** How long a call without a timeout waits for the group. */
    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The minimum time that a request is given to complete. It is longer than a group needs to bypass an unresponsive
     * member.
     */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    static Deadline forRequest() {
        return uninterruptible(REQUEST_NANOS);
    }

    static Deadline uninterruptible(long nanos) {
        return new Deadline(System.nanoTime(), nanos, false, false);
    }

    /**
     * Returns an interruptible deadline that ends after the given time.
     *
     * @throws InterruptedException if the thread is already interrupted
     */
    static Deadline interruptible(long nanos) throws InterruptedException {
        throwIfInterrupted();
        return new Deadline(System.nanoTime(), Math.max(0, nanos), true, false);
    }

    /** Returns an interruptible deadline without a time limit, for a candidate that waits for leadership. */
    static Deadline forStandby() throws InterruptedException {
        throwIfInterrupted();
        return new Deadline(System.nanoTime(), Long.MAX_VALUE, true, true);
    }

    static Deadline interruptible(Duration timeout) throws InterruptedException {
        return interruptible(TimeUnit.NANOSECONDS.convert(timeout));
    }

    /**
     * Returns the result of an interruptible wait. Throws instead if the result is empty and the thread was
     * interrupted.
     */
    static <T> Optional<T> orInterrupted(Optional<T> result) throws InterruptedException {
        if (result.isEmpty()) {
            throwIfInterrupted();
        }
        return result;
    }

    private static void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /**
     * Returns a deadline that is long enough for a round trip, so that a call with a short timeout can still acquire a
     * free lock or permit.
     */
    Deadline withGrace() {
        return new Deadline(startNanos, Math.max(limitNanos, GRACE_NANOS), isInterruptible, isStandby);
    }

    boolean hasGrace() {
        return limitNanos >= GRACE_NANOS;
    }

    boolean isInfinite() {
        return limitNanos == Long.MAX_VALUE;
    }

    boolean isOver() {
        return remainingNanos() <= 0
                || isInterruptible && Thread.currentThread().isInterrupted();
    }

    long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private long remainingNanos() {
        return limitNanos - elapsedNanos();
    }

    /** Cancels a future at this deadline, on a thread that must not block. No timer remains once the future is done. */
    void cancelWhenOver(CompletableFuture<?> future) {
        if (!isInfinite() && !future.isDone()) {
            CompletableFuture<Boolean> isOver =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, remainingNanos(), TimeUnit.NANOSECONDS);
            isOver.thenRun(() -> future.cancel(false));
            future.whenComplete((value, failure) -> isOver.complete(false));
        }
    }

    /**
     * Waits for a future until this deadline, but not longer than {@code maxNanos}. Returns true if the future is done.
     */
    boolean await(CompletableFuture<?> future, long maxNanos) {
        long nanos = Math.min(maxNanos, remainingNanos());
        try {
            return isInterruptible ? Blocking.await(future, nanos) : Blocking.awaitUninterruptibly(future, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return future.isDone();
        }
    }
}
