package org.consort.http;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.consort.commands.ApiResponse;
import org.consort.commands.Json;

/** Writes the body of a response as fast as the client reads it. No thread waits for the client. */
final class BodyWriter implements WriteListener {

    private static final int PIECE_BYTES = 32 << 10;

    private final Exchange exchange;
    private final ServletOutputStream out;
    private final byte[] body;
    private int written;

    BodyWriter(Exchange exchange, ServletOutputStream out, byte[] body) {
        this.exchange = exchange;
        this.out = out;
        this.body = body;
    }

    @Override
    public void onWritePossible() throws IOException {
        while (out.isReady()) {
            if (written == body.length) {
                exchange.end();
                return;
            }
            int next = Math.min(PIECE_BYTES, body.length - written);
            out.write(body, written, next);
            written += next;
        }
    }

    /** Called if the client has disconnected or has stopped reading. */
    @Override
    public void onError(Throwable failure) {
        exchange.end();
    }

    /** Sends a response synchronously on the request's thread, which blocks if the client is slow. */
    static void send(ApiResponse answer, HttpServletResponse response) throws IOException {
        byte[] body = Json.write(answer.content());
        writeHeaders(answer, response, body.length);
        response.getOutputStream().write(body);
    }

    /** Sets the status and the headers. The length is -1 if it is unknown. */
    static void writeHeaders(ApiResponse answer, HttpServletResponse response, int bodyBytes) {
        response.setStatus(answer.status());
        response.setContentType(answer.type());
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setContentLength(bodyBytes);
        answer.headers().forEach(response::setHeader);
    }
}
