package org.consort;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The request may have been executed, or may yet be, but at most once. To find out, read the data that it would have
 * written, once this node is in the group again. It is safe to repeat a request that has a condition or an id.
 */
public final class OutcomeUnknownException extends ConsortException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose detail describes what happened and what to do. */
    public OutcomeUnknownException(String detail) {
        this(detail, null);
    }

    /** Creates an exception with a cause. */
    public OutcomeUnknownException(String detail, @Nullable Throwable cause) {
        super("the request may have been executed", detail, cause, true);
    }

    @Override
    public <T> Outcome.Unknown<T> outcome() {
        return new Outcome.Unknown<>(detail(), Optional.ofNullable(getCause()));
    }
}
