package org.consort;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a request failed. The subclass indicates whether the request was executed:
 *
 * <ul>
 *   <li>{@link NotExecutedException}: it was certainly not executed.
 *   <li>{@link RejectedException}: the model has rejected it, and nothing has changed.
 *   <li>{@link OutcomeUnknownException}: it may have been executed.
 * </ul>
 *
 * <p>Futures complete exceptionally with this exception, so it is the cause of the exception that
 * {@link CompletableFuture#join} and {@link CompletableFuture#get} throw. Methods that return no future throw it
 * directly. {@link Outcome#of} turns it into a value.
 */
public abstract sealed class ConsortException extends RuntimeException
        permits NotExecutedException, OutcomeUnknownException, RejectedException {

    private static final long serialVersionUID = 1L;

    private final String detail;

    ConsortException(String summary, String detail, @Nullable Throwable cause, boolean hasStackTrace) {
        super(PlainText.line(summary + ": " + detail), cause, true, hasStackTrace);
        this.detail = detail;
    }

    /**
     * Returns a description of what happened and what to do. This is the exception's message without the leading reason
     * or error code. Unlike the message, it may contain line breaks and other control characters, for example from a
     * key.
     */
    public String detail() {
        return detail;
    }

    /** Returns this failure as an {@code Outcome} value. */
    public abstract <T> Outcome.Failure<T> outcome();
}
