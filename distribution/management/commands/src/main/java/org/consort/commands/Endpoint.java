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
     * @param upload a stream that replaces the body. If reading the stream fails, the node never sees the upload as
     *     complete
     * @param attachment an object that is passed to the handler unchanged, but only if the endpoint
     *     {@link #isInContainer}
     * @param isStreamed true if the response has no time limit, because it is large or begins with progress lines
     */
    record Request(
            String method,
            String target,
            Optional<byte[]> body,
            Optional<Duration> timeout,
            Optional<InputStream> upload,
            Optional<Object> attachment,
            boolean isStreamed) {

        /** Creates a request, which is streamed if the target asks for progress lines. */
        public Request(String method, String target, Optional<byte[]> body, Optional<Duration> timeout) {
            this(method, target, body, timeout, Optional.empty(), Optional.empty(), target.contains("?progress=true"));
        }

        /** Creates a request without a body. */
        public Request(String method, String target, Optional<Duration> timeout) {
            this(method, target, Optional.empty(), timeout);
        }

        /** Returns a copy of this request whose body is streamed from the given input. */
        public Request withUpload(InputStream in) {
            return new Request(method, target, body, timeout, Optional.of(in), attachment, isStreamed);
        }

        /** Returns a copy of this request that carries an object for {@link ApiRequest#attachment}. */
        public Request withAttachment(Object value) {
            return new Request(method, target, body, timeout, upload, Optional.of(value), isStreamed);
        }

        /** Returns a copy of this request whose response has no time limit, as a download requires. */
        public Request streamed() {
            return new Request(method, target, body, timeout, upload, attachment, true);
        }
    }

    /**
     * Sends a request, and writes the response as it arrives. Never retries the request, because the node may have
     * executed it.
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
     * Returns true if the command runs in the node's own process. The node can then read the user's files directly, and
     * the standard input of the process is not the user's.
     */
    default boolean isInContainer() {
        return false;
    }

    /**
     * Sends a GET request and returns the JSON object in the response, or an empty map if the node refuses the request.
     */
    default Map<String, Object> get(String target) throws IOException {
        StringBuilder text = new StringBuilder();
        return send(new Request("GET", target, Optional.empty()), text::append) == OK
                ? Json.parse(text.toString())
                : Map.of();
    }

    /**
     * Returns a stream that passes each line of UTF-8 text to the consumer. An unterminated last line is passed when
     * the stream is closed.
     */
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
