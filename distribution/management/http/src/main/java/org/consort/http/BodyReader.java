package org.consort.http;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;

/**
 * Reads the body of a request as it arrives. No thread blocks while the body arrives, and memory is allocated only for
 * bytes that have arrived.
 */
final class BodyReader implements ReadListener {

    private static final int PIECE_BYTES = 8 << 10;

    private final Exchange exchange;
    private final ServletInputStream in;
    private final int limitBytes;
    private final byte[] piece = new byte[PIECE_BYTES];
    private final ByteArrayOutputStream body = new ByteArrayOutputStream(PIECE_BYTES);
    private final CompletableFuture<byte[]> whole = new CompletableFuture<>();

    private BodyReader(Exchange exchange, ServletInputStream in, int limitBytes) {
        this.exchange = exchange;
        this.in = in;
        this.limitBytes = limitBytes;
    }

    static boolean hasBody(HttpServletRequest request) {
        return request.getContentLengthLong() > 0 || request.getHeader("Transfer-Encoding") != null;
    }

    /**
     * Sets {@code Connection: close} on the response, which is removed again if {@link #read} reads the whole body. The
     * server closes a connection that has an unread request body. Without the header, the client would send its next
     * request on that connection and get no response.
     */
    static void closeUnlessRead(HttpServletRequest request, HttpServletResponse response) {
        if (hasBody(request)) {
            response.setHeader("Connection", "close");
        }
    }

    /**
     * Reads the body of a request that is processed asynchronously.
     *
     * @return a future that completes with the body, or fails with a {@link Problem}
     */
    static CompletableFuture<byte[]> read(Exchange exchange, HttpServletRequest request, HttpSettings.Bounds bounds) {
        if (request.getContentLengthLong() > bounds.bodyBytes()) {
            return CompletableFuture.failedFuture(tooLarge(bounds.bodyBytes()));
        }
        try {
            BodyReader reader = new BodyReader(exchange, request.getInputStream(), bounds.bodyBytes());
            reader.in.setReadListener(reader);
            exchange.within(reader.whole, Duration.ofMillis(bounds.timeoutMillis()))
                    .whenComplete((body, failure) -> {
                        if (failure instanceof TimeoutException) {
                            reader.whole.completeExceptionally(exchange.isStopping() ? Refusals.stopping() : late());
                        }
                    });
            return reader.whole;
        } catch (IOException e) {
            return CompletableFuture.failedFuture(incomplete(e));
        }
    }

    @Override
    public void onDataAvailable() throws IOException {
        while (!whole.isDone() && in.isReady()) {
            int read = in.read(piece);
            if (read < 0) {
                return;
            }
            body.write(piece, 0, read);
            if (body.size() > limitBytes) {
                whole.completeExceptionally(tooLarge(limitBytes));
            } else if (!exchange.hold(read)) {
                whole.completeExceptionally(Exchange.noMemory());
            }
        }
    }

    @Override
    public void onAllDataRead() {
        exchange.keepConnection();
        whole.complete(body.toByteArray());
    }

    @Override
    public void onError(Throwable failure) {
        whole.completeExceptionally(incomplete(failure));
    }

    private static Problem incomplete(Throwable failure) {
        return Problem.bad("no-body", "the request body is incomplete: " + failure);
    }

    private static Problem late() {
        return new Problem(Problem.REQUEST_TIMEOUT, "too-slow", "timed out reading the request body");
    }

    private static Problem tooLarge(int limit) {
        return new Problem(
                Problem.TOO_LARGE,
                "too-large",
                "the request body exceeds the limit of " + limit
                        + " bytes: see 'body.limit.bytes' in org.consort.http.cfg");
    }
}
