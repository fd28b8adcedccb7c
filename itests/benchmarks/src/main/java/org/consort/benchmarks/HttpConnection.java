package org.consort.benchmarks;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * A connection to the HTTP API of a node on this machine, reused for sequential requests. It does as little as it can,
 * since it shares the cores with the nodes.
 */
final class HttpConnection implements Closeable {

    private static final int MAX_ANSWER = 1 << 17;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String OK = "HTTP/1.1 200 ";
    private static final String LENGTH = "\r\nContent-Length: ";
    private static final String END = "\r\n\r\n";

    private final Socket socket;
    private final String headers;
    private final byte[] buffer = new byte[MAX_ANSWER];

    HttpConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        headers = " HTTP/1.1\r\nHost: 127.0.0.1:" + port + LENGTH;
    }

    /**
     * Sends a request, for example {@code GET /v1/groups}, and returns the response body.
     *
     * @throws IOException with the status, if that is not 200
     */
    String request(String request, String body) throws IOException {
        socket.getOutputStream()
                .write((request + headers + body.length() + END + body).getBytes(StandardCharsets.ISO_8859_1));
        String answer = "";
        int wanted = Integer.MAX_VALUE;
        int have = 0;
        while (have < wanted) {
            int read = socket.getInputStream().read(buffer, have, buffer.length - have);
            if (read <= 0) {
                throw new EOFException("no whole answer to " + request + ": " + answer);
            }
            have += read;
            answer = new String(buffer, 0, have, StandardCharsets.ISO_8859_1);
            int head = answer.indexOf(END);
            if (head >= 0) {
                int length = answer.indexOf(LENGTH) + LENGTH.length();
                wanted = head + END.length() + Integer.parseInt(answer, length, answer.indexOf("\r\n", length), 10);
            }
        }
        if (!answer.startsWith(OK)) {
            throw new IOException(request + ": " + answer);
        }
        return answer.substring(answer.indexOf(END) + END.length());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
