package org.consort.commands;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The response to a request that takes long. With {@code progress=true}, it has a JSON object on each line, and the
 * last one is the result.
 */
public final class ProgressResponse {

    /** The work of the request. */
    public interface Work {
        /** An empty line of progress keeps the client, and any proxy, from timing out. */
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
            // The stream has begun with status 200, which is all that the audit log would show.
            ApiResponse failure = Problem.of(e).response();
            request.caller().audit("result=FAILED failure-status=" + failure.status());
            write(failure.content());
        }
    }

    /** The work continues if its client disconnects, so this never fails. */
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
