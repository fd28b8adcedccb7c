package org.consort.benchmarks.features;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Repeats one HTTP/1.1 request over one connection, and skips the responses. The JDK's clients would take a large part
 * of the processors that the servers need.
 */
final class HttpConnection implements AutoCloseable {

    private static final String LENGTH = "content-length:";
    private static final int BUFFER_BYTES = 1 << 16;

    private final Socket socket;
    private final InputStream in;
    private final byte[] request;

    /**
     * Connects to a port on loopback.
     *
     * @param target the method and the path, such as {@code GET /metrics}
     * @param body ASCII text
     */
    HttpConnection(int port, String target, String body) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        request = (target + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\nContent-Length: " + body.length() + "\r\n\r\n"
                        + body)
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns an operation in which each caller repeats a request over its own connection to its node. */
    static Operation repeat(Trial trial, IntUnaryOperator portOfCaller, String target, String body) throws IOException {
        List<HttpConnection> connections = new ArrayList<>();
        for (int caller = 0; caller < trial.callers(); caller++) {
            HttpConnection connection = new HttpConnection(portOfCaller.applyAsInt(caller), target, body);
            trial.closeLater(connection);
            connections.add(connection);
        }
        return (caller, round) -> connections.get(caller).exchange();
    }

    private void exchange() throws IOException {
        socket.getOutputStream().write(request);
        String status = line();
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException(status);
        }
        long length = -1;
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
                length = Long.parseLong(header.substring(LENGTH.length()).strip());
            }
        }
        if (length >= 0) {
            in.skipNBytes(length);
        } else {
            skipChunks();
        }
    }

    private void skipChunks() throws IOException {
        for (int length = chunkLength(); length > 0; length = chunkLength()) {
            in.skipNBytes(length);
            line();
        }
        // Trailers may follow the last chunk. An empty line ends them.
        String trailer;
        do {
            trailer = line();
        } while (!trailer.isEmpty());
    }

    private int chunkLength() throws IOException {
        return Integer.parseInt(line(), 16);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
