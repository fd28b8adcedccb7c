package org.consort.http;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * All requests that the server is processing. Limits the memory for their bodies, and lets them end before the server
 * stops. Thread-safe.
 */
final class Exchanges {

    private static final long FLUSH_MILLIS = 500;

    /** Has a permit for each byte that the bodies of requests may take together. */
    final Semaphore requestMemory = memory(2);

    /** The same for responses. It is separate, so that incomplete requests can't hold back responses. */
    final Semaphore responseMemory = memory(4);

    private final Semaphore idle = new Semaphore(Integer.MAX_VALUE);
    private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;
    private volatile boolean isOverdue;

    /** A part of the heap: see {@code docs/operations/memory-budget.md}. */
    private static Semaphore memory(int sixtyFourths) {
        return new Semaphore(
                (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 64 * sixtyFourths));
    }

    /** Begins an exchange. It has no time limit of its own: those who produce the response have one. */
    Exchange begin(HttpServletRequest request, HttpServletResponse response) {
        AsyncContext async = request.startAsync(request, response);
        async.setTimeout(0);
        begin();
        return new Exchange(async, this);
    }

    /** The server processes something until {@link #end}. */
    void begin() {
        idle.acquireUninterruptibly();
    }

    void end() {
        idle.release();
    }

    /** Whether no new requests are accepted, and those that wait for something have to give up. */
    boolean isStopping() {
        return stopping;
    }

    /**
     * A copy of a future, which fails with a {@link TimeoutException} after this time, or just before the server stops.
     */
    <T> CompletableFuture<T> within(CompletableFuture<T> future, Duration time) {
        CompletableFuture<T> wait = future.copy().orTimeout(time.toNanos(), TimeUnit.NANOSECONDS);
        waits.add(wait);
        wait.whenComplete((result, failure) -> waits.remove(wait));
        if (isOverdue) {
            wait.completeExceptionally(new TimeoutException());
        }
        return wait;
    }

    /**
     * Accepts no more requests, and waits until all have ended. Those that still wait for their group then time out,
     * because many clients and proxies repeat a request whose connection closes without a response. Returns false if
     * some requests are left.
     */
    boolean stop(long timeoutMillis) {
        stopping = true;
        if (awaitIdle(timeoutMillis)) {
            return true;
        }
        isOverdue = true;
        waits.forEach(wait -> wait.completeExceptionally(new TimeoutException()));
        return awaitIdle(FLUSH_MILLIS);
    }

    private boolean awaitIdle(long timeoutMillis) {
        try {
            return idle.tryAcquire(Integer.MAX_VALUE, timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
