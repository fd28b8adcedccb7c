package org.consort;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a request failed. The subclass says whether it was executed:
 *
 * <ul>
 *   <li>{@link NotExecutedException}: it was certainly not executed.
 *   <li>{@link RejectedException}: the model has rejected it, and nothing has changed.
 *   <li>{@link OutcomeUnknownException}: it may have been executed.
 * </ul>
 *
 * <p>Futures complete exceptionally with it, so it is the cause of what {@link CompletableFuture#join} and
 * {@link CompletableFuture#get} throw. Methods that return no future throw it directly. {@link Outcome#of} turns it
 * into a value.
 */
public abstract sealed class ConsortException extends RuntimeException
        permits NotExecutedException, OutcomeUnknownException, RejectedException {

    private static final long serialVersionUID = 1L;

    private final String detail;

    ConsortException(String summary, String detail, @Nullable Throwable cause, boolean hasStackTrace) {
        super(summary + ": " + detail, cause, true, hasStackTrace);
        this.detail = detail;
    }

    /** What happened and what to do: the message without the reason or the error code. */
    public String detail() {
        return detail;
    }

    /** The same failure as a value. */
    public abstract <T> Outcome.Failure<T> outcome();
}
