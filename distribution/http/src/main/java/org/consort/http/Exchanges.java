package org.consort.http;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consort.spi.MemoryShare;

/** All requests that the server is processing. Limits the memory for their bodies, and lets them end before the server stops. Thread-safe. */
final class Exchanges {

    /** Has a permit for each byte that the bodies of requests may take together. */
    final Semaphore requestMemory = memory(MemoryShare.HTTP_REQUESTS);

    /** The same for responses. It is separate, so that incomplete requests can't hold back responses. */
    final Semaphore responseMemory = memory(MemoryShare.HTTP_RESPONSES);

    private final Semaphore idle = new Semaphore(Integer.MAX_VALUE);
    private volatile boolean stopping;

    private static Semaphore memory(MemoryShare share) {
        return new Semaphore(
                (int) Math.min(Integer.MAX_VALUE, share.of(Runtime.getRuntime().maxMemory())));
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

    /** Accepts no more requests, and waits until all have ended. Returns false if some have not by then. */
    boolean stop(long timeoutMillis) {
        stopping = true;
        try {
            return idle.tryAcquire(Integer.MAX_VALUE, timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
