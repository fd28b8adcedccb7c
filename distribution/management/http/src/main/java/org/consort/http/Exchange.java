package org.consort.http;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.commands.ApiResponse;
import org.consort.commands.Json;
import org.consort.commands.PendingBody;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;
import org.consort.internal.ClientConnection;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * A request and its response. An exchange occupies no thread while it waits for a slow client or for a pending
 * response, and the total memory for the bodies of all exchanges is limited. Slow or disconnected clients therefore
 * can't lock out other clients.
 */
final class Exchange {

    private static final Logger LOG = PlainTextLogger.of(Exchange.class);
    private static final long POLL_MILLIS = 1_000;

    /** A client is unlikely to give up sooner, and finding out whether it has scans all sockets of the machine. */
    static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final AsyncContext async;
    private final HttpServletResponse response;
    private final ClientConnection client;
    private final Exchanges all;
    private final boolean isRead;
    private final BodyMemory requestMemory;
    private final BodyMemory responseMemory;
    private final BodyMemory parsedMemory;
    private final AtomicBoolean ended = new AtomicBoolean();

    /** See {@link Exchanges#begin}. */
    Exchange(AsyncContext async, Exchanges all) {
        this.async = async;
        this.response = (HttpServletResponse) async.getResponse();
        this.client = HttpCaller.connectionOf(async.getRequest());
        this.all = all;
        this.isRead = List.of("GET", "HEAD").contains(((HttpServletRequest) async.getRequest()).getMethod());
        this.requestMemory = new BodyMemory(all.requestMemory);
        this.responseMemory = new BodyMemory(all.responseMemory);
        this.parsedMemory = all.parsedMemoryOf(async.getRequest());
    }

    /**
     * Reserves memory for the body of the request until the exchange ends. Returns false if too little memory is
     * available.
     */
    boolean hold(int bytes) {
        return requestMemory.hold(bytes);
    }

    /** See {@link Exchanges#within}. */
    <T> CompletableFuture<T> within(CompletableFuture<T> future, Duration time) {
        return all.within(future, time);
    }

    boolean isStopping() {
        return all.isStopping();
    }

    /** Keeps the connection open for another request. Called once the request body has been read completely. */
    void keepConnection() {
        response.setHeader("Connection", null);
    }

    /** Ends the exchange, because the client has received the response or has disconnected. */
    void end() {
        if (ended.compareAndSet(false, true)) {
            requestMemory.release();
            responseMemory.release();
            parsedMemory.release();
            async.complete();
            all.end();
        }
    }

    /** Sends a response immediately or, if it is pending, when it completes. */
    void send(ApiResponse answer) {
        if (answer.content() instanceof PendingBody pending) {
            long startNanos = all.clock.getAsLong();
            pending.response().whenComplete((known, failure) -> {
                boolean hasWaited = all.clock.getAsLong() - startNanos >= PATIENCE_NANOS;
                async.start(() -> sendKnown(
                        pending,
                        hasWaited,
                        known != null ? known : Problem.of(failure).response()));
            });
            giveUpIfClosed(pending);
            return;
        }
        try {
            ServletOutputStream out = response.getOutputStream();
            Optional<byte[]> own = Json.write(answer.content(), responseMemory::hold);
            ApiResponse sent = own.isPresent() ? answer : noMemoryForResponse().response();
            byte[] body = own.orElseGet(() -> Json.write(sent.content()));
            BodyWriter.writeHeaders(sent, response, body.length);
            out.setWriteListener(new BodyWriter(this, out, body));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("a client disconnected before it got its response", e);
            end();
        }
    }

    /**
     * Returns the problem to send if there is no memory for the response. The request has already been processed, so
     * only a read may get status 503, which means that nothing was changed.
     */
    private Problem noMemoryForResponse() {
        return isRead
                ? noMemory()
                : Refusals.unknown(
                        "slow clients have used up the memory for responses. Read the state before you try again");
    }

    static Problem noMemory() {
        return new Problem(
                        Problem.UNAVAILABLE,
                        "busy",
                        "slow clients have used up the memory for large requests and responses: try again later")
                .later();
    }

    private void sendKnown(PendingBody pending, boolean hasWaited, ApiResponse known) {
        if (hasWaited && client.isClosed()) {
            pending.giveUp().run();
            // The client may have closed only its sending side, and must not then read an empty response with status
            // 200.
            send(Refusals.unknown("the client closed its side of the connection, so the server abandoned the request")
                    .header("Connection", "close")
                    .response());
        } else {
            send(known);
        }
    }

    private void giveUpIfClosed(PendingBody pending) {
        CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS).execute(() -> {
            if (pending.response().isDone()) {
                return;
            }
            if (all.isStopping() || client.isClosed()) {
                pending.giveUp().run();
            }
            giveUpIfClosed(pending);
        });
    }
}
