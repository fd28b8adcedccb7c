package org.consort.launcher.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A request to the HTTP API.
 *
 * @param method of HTTP
 * @param path with the query
 * @param body empty if there is none
 * @param lines receives the lines of a successful response as they arrive; empty if the response is read as a whole
 */
record Request(String method, String path, Optional<byte[]> body, Optional<Consumer<String>> lines) {

    /** A node answers within 30 s unless its {@code timeout.ms} is longer. */
    private static final int ANSWER_MILLIS = 60_000;

    /** A node is silent while it downloads a bundle. */
    private static final int LINE_MILLIS = 600_000;

    /** How long the node may be silent. */
    int timeoutMillis() {
        return lines.isPresent() ? LINE_MILLIS : ANSWER_MILLIS;
    }

    /** Reads the body of the response, up to the end of the stream. */
    ApiClient.Answer read(int status, InputStream in) throws IOException {
        ApiClient.Answer withoutText = new ApiClient.Answer(status, "");
        if (lines.isEmpty() || !withoutText.isGood()) {
            return new ApiClient.Answer(status, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        BufferedReader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            lines.get().accept(line);
        }
        return withoutText;
    }
}
