package org.consort.commands;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A way to reach the routes of a node: HTTP, the admin socket, or a call within the container. */
public interface Endpoint {

    /** The status of a successful response. */
    int OK = 200;

    /**
     * A request to a route.
     *
     * @param method as in HTTP
     * @param target the path with the query
     * @param body empty if there is none
     * @param timeout empty for the node's default
     * @param upload replaces the body. If reading it fails, the node does not get its end
     * @param attachment reaches the handler as it is, but only if the endpoint {@link #isInContainer}
     * @param isStreamed whether the response may take any time, since it is large or begins with lines of progress
     */
    record Request(
            String method,
            String target,
            Optional<byte[]> body,
            Optional<Duration> timeout,
            Optional<InputStream> upload,
            Optional<Object> attachment,
            boolean isStreamed) {

        /** Creates a request that is streamed if it asks for lines of progress. */
        public Request(String method, String target, Optional<byte[]> body, Optional<Duration> timeout) {
            this(method, target, body, timeout, Optional.empty(), Optional.empty(), target.contains("?progress=true"));
        }

        /** Creates a request without a body. */
        public Request(String method, String target, Optional<Duration> timeout) {
            this(method, target, Optional.empty(), timeout);
        }

        /** Returns this request with a body that is sent while it is read. */
        public Request withUpload(InputStream in) {
            return new Request(method, target, body, timeout, Optional.of(in), attachment, isStreamed);
        }

        /** Returns this request with an object for {@link ApiRequest#attachment}. */
        public Request withAttachment(Object value) {
            return new Request(method, target, body, timeout, upload, Optional.of(value), isStreamed);
        }

        /** Returns this request for a download, which may take any time. */
        public Request streamed() {
            return new Request(method, target, body, timeout, upload, attachment, true);
        }
    }

    /**
     * Sends a request, and writes the response as it arrives. Never repeats it, because the node may have executed it.
     *
     * @return the status, as in HTTP
     * @throws IOException if there was no complete response
     */
    int exchange(Request request, OutputStream out) throws IOException;

    /** Like {@link #exchange}, for a response that consists of lines. */
    default int send(Request request, Consumer<String> lines) throws IOException {
        try (OutputStream out = splitLines(lines)) {
            return exchange(request, out);
        }
    }

    /**
     * Whether this process is the node. It can then read the user's files itself, and its standard input is not the
     * user's.
     */
    default boolean isInContainer() {
        return false;
    }

    /** Reads a JSON object; empty if the node refuses. */
    default Map<String, Object> get(String target) throws IOException {
        StringBuilder text = new StringBuilder();
        return send(new Request("GET", target, Optional.empty()), text::append) == OK
                ? Json.parse(text.toString())
                : Map.of();
    }

    /** A stream that passes on each line of UTF-8, and an incomplete one when it is closed. */
    static OutputStream splitLines(Consumer<String> lines) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        return new OutputStream() {
            @Override
            public void write(int next) {
                if (next == '\n') {
                    close();
                } else {
                    line.write(next);
                }
            }

            @Override
            public void close() {
                if (line.size() > 0) {
                    lines.accept(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                }
            }
        };
    }
}
