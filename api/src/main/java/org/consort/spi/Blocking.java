package org.consort.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.Provisional;

/**
 * Waits for futures without running any other code on the waiting thread. Consort uses this class for all of its waits
 * on futures.
 *
 * <p>{@link CompletableFuture#get} and {@link CompletableFuture#join} may run other code: on a worker thread of the
 * common pool, they run the worker's queued tasks while they wait. Such a task would run with the caller's locks held,
 * or could deadlock by waiting for a call that is further down its own stack.
 *
 * <p>A {@link ForkJoinPool} may start another worker during the wait. If the pool has reached its limit, the thread
 * still waits. All methods throw {@link IllegalStateException} if the future is a {@link CallbackFuture} for which the
 * current thread must not wait.
 */
@Provisional
public final class Blocking {

    private Blocking() {}

    /** Like {@link Future#get(long, TimeUnit)}. */
    public static <T> T get(Future<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (future instanceof CompletableFuture<T> completable && !await(completable, unit.toNanos(timeout))) {
            throw new TimeoutException();
        }
        return future.get(timeout, unit);
    }

    /** Like {@link CompletableFuture#join}. */
    public static <T> T join(CompletableFuture<T> future) {
        awaitUninterruptibly(future, Long.MAX_VALUE);
        return future.join();
    }

    /**
     * Like {@link #await}, but keeps waiting after an interrupt. The thread's interrupt flag is set again before the
     * method returns.
     */
    public static boolean awaitUninterruptibly(CompletableFuture<?> future, long timeoutNanos) {
        if (future.isDone()) {
            return true;
        }
        long startNanos = System.nanoTime();
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return await(future, Math.max(0, timeoutNanos) - (System.nanoTime() - startNanos));
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits until a future has completed, normally or exceptionally. Returns false if the timeout expires first.
     *
     * @param timeoutNanos {@link Long#MAX_VALUE} for no timeout
     */
    public static boolean await(CompletableFuture<?> future, long timeoutNanos) throws InterruptedException {
        if (future.isDone()) {
            return true;
        }
        if (future instanceof CallbackFuture<?> guarded) {
            guarded.checkMayWait();
        }
        Waiter waiter = new Waiter(new CountDownLatch(1), System.nanoTime(), Math.max(0, timeoutNanos));
        // A future normally keeps its dependents until it completes. anyOf removes its dependent as soon as gaveUp
        // completes, so repeated timed waits do not leak memory.
        CompletableFuture<Void> gaveUp = new CompletableFuture<>();
        CompletableFuture.anyOf(future, gaveUp)
                .whenComplete((result, failure) -> waiter.done().countDown());
        try {
            waiter.await();
        } finally {
            gaveUp.complete(null);
        }
        boolean isDone = future.isDone();
        if (!isDone && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return isDone;
    }

    private record Waiter(CountDownLatch done, long startNanos, long timeoutNanos)
            implements ForkJoinPool.ManagedBlocker {

        void await() {
            try {
                ForkJoinPool.managedBlock(this);
            } catch (RejectedExecutionException | InterruptedException poolIsFullOrStopping) {
                // The pool can't compensate for the blocked thread, so the thread blocks directly below.
            }
            block();
        }

        @Override
        public boolean block() {
            try {
                done.await(timeoutNanos - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return true;
        }

        @Override
        public boolean isReleasable() {
            // Also return true if the pool is terminating. Otherwise managedBlock would try forever to start another
            // worker.
            return done.getCount() == 0
                    || Thread.currentThread() instanceof ForkJoinWorkerThread worker
                            && worker.getPool().isTerminating();
        }
    }
}
