package org.consort.commands;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The failure of a request, which is sent to the client as a problem response (RFC 9457). Its detail explains what
 * happened, why, and what to do.
 */
public final class Problem extends RuntimeException {

    public static final int BAD_REQUEST = 400;
    public static final int UNAUTHORIZED = 401;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int METHOD_NOT_ALLOWED = 405;
    public static final int REQUEST_TIMEOUT = 408;
    public static final int CONFLICT = 409;
    public static final int TOO_LARGE = 413;
    public static final int MISDIRECTED = 421;
    public static final int INTERNAL = 500;
    public static final int UNAVAILABLE = 503;
    public static final int UNKNOWN = 504;

    private static final long serialVersionUID = 1L;
    private static final Logger LOG = PlainTextLogger.of(Problem.class);

    private final int status;
    private final transient Map<String, Object> facts = new LinkedHashMap<>();
    private final transient Map<String, String> headers = new LinkedHashMap<>();

    /** Creates a problem. Programs recognise it by its kind, for example {@code no-such-group}. */
    public Problem(int status, String kind, String detail) {
        super(detail, null, false, false);
        this.status = status;
        facts.put("type", "urn:consort:problem:" + kind);
        facts.put("title", title(kind));
        facts.put("status", status);
        facts.put("detail", detail);
    }

    /** Returns a problem with status 400, for an invalid request. */
    public static Problem bad(String kind, String detail) {
        return new Problem(BAD_REQUEST, kind, detail);
    }

    /** Converts an exception to a problem. An unexpected exception is also logged. */
    public static Problem of(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof Problem problem) {
            return problem;
        }
        if (cause instanceof CancellationException) {
            // A request is cancelled when the server stops, or when its client has disconnected and needs no response.
            return Refusals.stopping();
        }
        LOG.error("a request failed", cause);
        return new Problem(INTERNAL, "failed", "internal server error; the server's log has the details: " + cause);
    }

    /** Adds a field to the JSON body of the error response. */
    public Problem with(String name, Object value) {
        facts.put(name, value);
        return this;
    }

    /** Adds a header to the response. */
    public Problem header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Adds a header that tells the client to retry after one second. */
    public Problem later() {
        return header("Retry-After", "1");
    }

    /** Returns the response that describes this problem. */
    public ApiResponse response() {
        return new ApiResponse(status, "application/problem+json", facts, headers);
    }

    private static String title(String kind) {
        return kind.substring(0, 1).toUpperCase(Locale.ROOT) + kind.substring(1).replace('-', ' ');
    }
}
