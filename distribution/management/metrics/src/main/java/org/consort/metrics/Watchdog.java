package org.consort.metrics;

import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.internal.Daemons;

/**
 * Queries groups on a separate thread, with a timeout. Monitoring therefore gets an answer even if a lock is never
 * released, and at most one thread hangs. Thread-safe.
 */
final class Watchdog implements AutoCloseable {

    private static final int MAX_WAITING = 16;
    private static final long IDLE_SECONDS = 10;
    private static final long TIMEOUT_MILLIS = 2_000;

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            task -> Daemons.create(task, "consort-watchdog"));

    Watchdog() {
        thread.allowCoreThreadTimeOut(true);
    }

    /** Runs a query and returns its result, or empty if the query does not finish within two seconds. */
    <T> Optional<T> ask(Callable<T> question) {
        Future<T> answer;
        try {
            answer = thread.submit(question);
        } catch (RejectedExecutionException e) {
            // The queue is full of earlier queries that have not finished.
            return Optional.empty();
        }
        try {
            return Optional.of(answer.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            answer.cancel(true);
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the statistics of a group can't be read: " + e.getCause(), e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
