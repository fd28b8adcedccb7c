package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.spi.Blocking;

/**
 * How long a call may wait. For an interruptible call, an interrupt ends the wait as a timeout does, and the flag stays
 * set. So only public methods deal with {@link InterruptedException}; see {@link #orInterrupted}.
 *
 * @param isStandby whether a candidate waits for leadership, so that no call of the application is held up
 */
record Deadline(long startNanos, long limitNanos, boolean isInterruptible, boolean isStandby) {

    /** How long a call without a timeout waits for the group. */
    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Longer than a group takes to work around a silent member. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    static Deadline forRequest() {
        return uninterruptible(REQUEST_NANOS);
    }

    static Deadline uninterruptible(long nanos) {
        return new Deadline(System.nanoTime(), nanos, false, false);
    }

    /** @throws InterruptedException if the thread is interrupted already */
    static Deadline interruptible(long nanos) throws InterruptedException {
        throwIfInterrupted();
        return new Deadline(System.nanoTime(), Math.max(0, nanos), true, false);
    }

    /** Has no limit, and is interruptible. */
    static Deadline forStandby() throws InterruptedException {
        throwIfInterrupted();
        return new Deadline(System.nanoTime(), Long.MAX_VALUE, true, true);
    }

    static Deadline interruptible(Duration timeout) throws InterruptedException {
        return interruptible(TimeUnit.NANOSECONDS.convert(timeout));
    }

    /** Returns the result of an interruptible wait, or throws if an interrupt is why there is none. */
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

    /** A deadline that leaves time for a round trip, so that a short timeout still gets what is free. */
    Deadline withGrace() {
        return new Deadline(startNanos, Math.max(limitNanos, GRACE_NANOS), isInterruptible, isStandby);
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

    /** Waits for a future, but not longer than {@code maxNanos}. Returns whether it is done. */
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
