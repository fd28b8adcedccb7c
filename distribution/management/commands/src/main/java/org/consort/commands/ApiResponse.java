package org.consort.commands;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Provisional;
import org.consort.Receipt;
import org.consort.spi.MemoryShare;

/**
 * The response to a request.
 *
 * @param status the HTTP status code
 * @param type the media type of the content
 * @param content maps, lists, strings, numbers and booleans, written as JSON
 * @param headers the headers to send in addition to those of every response
 */
public record ApiResponse(int status, String type, Object content, Map<String, String> headers) {

    private static final int OK = 200;

    /** Returns the memory for the bodies of all responses together: see {@code docs/operations/memory-budget.md}. */
    @Provisional
    public static int limitBytes() {
        return (int) Math.min(Integer.MAX_VALUE, MemoryShare.HTTP_RESPONSES.ofHeap());
    }

    /** A successful response. */
    public static ApiResponse of(Object content) {
        return new ApiResponse(OK, "application/json", content, Map.of());
    }

    /** Returns the response for a request that was executed by the log entry with this receipt. */
    static ApiResponse acked(Receipt receipt, Map<String, ?> more) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("outcome", "acked");
        facts.put("receipt", GroupJson.receipt(receipt));
        facts.putAll(more);
        return of(facts);
    }

    /**
     * Returns a response whose content becomes available later.
     *
     * @param giveUp is called if the client disconnects or the server stops
     */
    public static ApiResponse later(CompletableFuture<ApiResponse> response, Runnable giveUp) {
        return of(new PendingBody(response, giveUp));
    }

    /** Returns a successful response whose body is streamed to the client as it is produced. */
    public static ApiResponse stream(String type, StreamedBody body) {
        return new ApiResponse(OK, type, body, Map.of());
    }
}
