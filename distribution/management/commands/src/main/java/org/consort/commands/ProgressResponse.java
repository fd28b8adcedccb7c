package org.consort.commands;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The response to a long-running request. With {@code progress=true}, the response has one JSON object per line, and
 * the last object is the result.
 */
public final class ProgressResponse {

    /** The long-running work that a request performs while it reports progress to the client. */
    public interface Work {
        /**
         * Does the work and returns its result. Reporting an empty progress line keeps the client and any proxy from
         * timing out.
         */
        Map<String, Object> run(Consumer<String> progress) throws InterruptedException;
    }

    private final OutputStream out;
    private boolean disconnected;

    private ProgressResponse(OutputStream out) {
        this.out = out;
    }

    /** Does the work, and returns its result. The route must have the query parameter {@code progress}. */
    public static ApiResponse of(ApiRequest request, Work work) throws InterruptedException {
        if (request.choice("progress", List.of("false", "true")).equals("false")) {
            return ApiResponse.of(work.run(line -> {}));
        }
        return ApiResponse.stream("application/x-ndjson", out -> new ProgressResponse(out).run(request, work));
    }

    private void run(ApiRequest request, Work work) {
        try {
            write(work.run(line -> write(Map.of("progress", line))));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            write(Refusals.unknown("the server is stopping").response().content());
        } catch (RuntimeException e) {
            // The streamed response already has status 200, so the audit log would not otherwise show the failure.
            ApiResponse failure = Problem.of(e).response();
            request.caller().audit("result=FAILED failure-status=" + failure.status());
            write(failure.content());
        }
    }

    /** Writes one line. Never throws, because the work must continue if the client disconnects. */
    private void write(Object content) {
        if (disconnected) {
            return;
        }
        try {
            out.write(Json.write(content));
            out.write('\n');
            out.flush();
        } catch (IOException e) {
            disconnected = true;
        }
    }
}
