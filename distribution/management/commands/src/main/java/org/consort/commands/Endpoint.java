package org.consort.commands;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
     */
    record Request(
            String method,
            String target,
            Optional<byte[]> body,
            Optional<FeatureZip> feature,
            Optional<Duration> timeout) {

        /** Creates a request without a body. */
        public Request(String method, String target, Optional<Duration> timeout) {
            this(method, target, Optional.empty(), Optional.empty(), timeout);
        }

        /** Whether lines of progress precede the result. */
        public boolean isStreamed() {
            return target.contains("?progress=true");
        }
    }

    /**
     * Sends a request, and passes on the lines of the response as they arrive. Never repeats it, because the node may have executed it.
     *
     * @return the status, as in HTTP
     * @throws IOException if there was no complete response
     */
    int send(Request request, Consumer<String> lines) throws IOException;

    /** Whether this process is the node. It then reads a feature's files itself, and its standard input is not the user's. */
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
