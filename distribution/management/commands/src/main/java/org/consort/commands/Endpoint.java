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
     * @param feature replaces the body if the endpoint {@link #isInContainer}
     * @param timeout empty for the node's default
     * @param upload replaces the body. If reading it fails, the node does not get its end
     */
    record Request(
            String method,
            String target,
            Optional<byte[]> body,
            Optional<FeatureZip> feature,
            Optional<Duration> timeout,
            Optional<InputStream> upload) {

        /** Creates a request without an upload. */
        public Request(
                String method,
                String target,
                Optional<byte[]> body,
                Optional<FeatureZip> feature,
                Optional<Duration> timeout) {
            this(method, target, body, feature, timeout, Optional.empty());
        }

        /** Creates a request without a body. */
        public Request(String method, String target, Optional<Duration> timeout) {
            this(method, target, Optional.empty(), Optional.empty(), timeout);
        }

        /**
         * Whether the response may take any time, since lines of progress precede the result, or since it is an
         * archive.
         */
        public boolean isStreamed() {
            return target.contains("?progress=true") || target.matches("[^?]*/jobs/[^/]+/archives/.*");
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
     * Whether this process is the node. It then reads a feature's files itself, and its standard input is not the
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
