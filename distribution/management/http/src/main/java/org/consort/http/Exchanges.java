package org.consort.http;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.spi.MemoryShare;

/**
 * Tracks all requests that the server is processing. Limits the memory for their bodies, and lets the requests finish
 * before the server stops. Thread-safe.
 */
final class Exchanges {

    private static final long FLUSH_MILLIS = 500;
    private static final String PARSED = "org.consort.http.parsed";

    /** The memory pool for all request bodies, with one permit per byte. */
    final Semaphore requestMemory =
            new Semaphore((int) Math.min(Integer.MAX_VALUE, MemoryShare.HTTP_REQUESTS.ofHeap()));

    /**
     * The memory pool for all response bodies. It is separate from the pool for requests, so that incomplete requests
     * can't block responses.
     */
    final Semaphore responseMemory = new Semaphore(ApiResponse.limitBytes());

    /** The memory pool for the parsed JSON of all requests. */
    private final Semaphore parsedMemory = new Semaphore(ApiRequest.parsedLimitBytes());

    private final Semaphore idle = new Semaphore(Integer.MAX_VALUE);
    private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;
    private volatile boolean isOverdue;

    /** Returns nanoseconds, as {@link System#nanoTime} does. */
    final LongSupplier clock;

    Exchanges() {
        this(System::nanoTime);
    }

    Exchanges(LongSupplier clock) {
        this.clock = clock;
    }

    /** Begins an exchange. The exchange has no timeout, because the code that produces the response applies its own. */
    Exchange begin(HttpServletRequest request, HttpServletResponse response) {
        AsyncContext async = request.startAsync(request, response);
        async.setTimeout(0);
        begin();
        return new Exchange(async, this);
    }

    /** Returns the account for a request's parsed JSON. */
    BodyMemory parsedMemoryOf(ServletRequest request) {
        if (request.getAttribute(PARSED) instanceof BodyMemory known) {
            return known;
        }
        BodyMemory memory = new BodyMemory(parsedMemory);
        request.setAttribute(PARSED, memory);
        return memory;
    }

    /** Marks the server as busy until the matching call of {@link #end}. */
    void begin() {
        idle.acquireUninterruptibly();
    }

    void end() {
        idle.release();
    }

    /** Returns true if the server is stopping: it accepts no new requests, and waiting requests must give up. */
    boolean isStopping() {
        return stopping;
    }

    /**
     * Returns a copy of the future that fails with a {@link TimeoutException} after the given time, or just before the
     * server stops.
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
     * Stops accepting requests, and waits up to the timeout for all requests to finish. Requests that are still waiting
     * for their group are then answered with a timeout, because many clients and proxies retry a request whose
     * connection closes without a response. Returns false if some requests remain unfinished.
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
