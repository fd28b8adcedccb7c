package org.consort.http;

import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Receipt;

/**
 * The response to a request.
 *
 * @param status of HTTP
 * @param type of the content
 * @param content maps, lists, strings, numbers and booleans, written as JSON
 * @param headers in addition to those of every response
 */
record ApiResponse(int status, String type, Object content, Map<String, String> headers) {

    private static final int OK = 200;

    static ApiResponse of(Object content) {
        return new ApiResponse(OK, "application/json", content, Map.of());
    }

    /** The request was carried out by the log entry of this receipt. */
    static ApiResponse acked(Receipt receipt, Map<String, ?> more) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("outcome", "acked");
        facts.put("receipt", GroupJson.receipt(receipt));
        facts.putAll(more);
        return of(facts);
    }

    /**
     * The response will be known later.
     *
     * @param giveUp see {@link PendingBody}
     */
    static ApiResponse later(CompletableFuture<ApiResponse> response, Runnable giveUp) {
        return of(new PendingBody(response, giveUp));
    }

    /** Sends the response on the request's thread, which waits for the client. */
    void send(HttpServletResponse response) throws IOException {
        byte[] body = Json.write(content);
        writeHeaders(response, body.length);
        response.getOutputStream().write(body);
    }

    /** Sets the status and the headers. */
    void writeHeaders(HttpServletResponse response, int bodyBytes) {
        response.setStatus(status);
        response.setContentType(type);
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Content-Type-Options", "nosniff");
        headers.forEach(response::setHeader);
        response.setContentLength(bodyBytes);
    }
}
