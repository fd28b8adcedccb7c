package org.consort.http;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;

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

    /** The client has disconnected, or does not read. */
    @Override
    public void onError(Throwable failure) {
        exchange.end();
    }
}
