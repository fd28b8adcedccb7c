package org.consort;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The model has rejected the request, for example because a table does not exist or a condition does not hold. Nothing
 * has changed.
 */
public final class RejectedException extends ConsortException {

    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // Error codes are enum constants, so they are serializable.
    private final ErrorCode errorCode;

    /** Creates an exception whose detail describes what happened and what to do. */
    public RejectedException(ErrorCode errorCode, String detail) {
        this(errorCode, detail, null);
    }

    /** Creates an exception with a cause. */
    public RejectedException(ErrorCode errorCode, String detail, @Nullable Throwable cause) {
        super(errorCode.name(), detail, cause, true);
        this.errorCode = errorCode;
    }

    /** Why the model has rejected the request, for example {@code DatabaseError.NO_SUCH_TABLE}. */
    public ErrorCode errorCode() {
        return errorCode;
    }

    @Override
    public <T> Outcome.Rejected<T> outcome() {
        return new Outcome.Rejected<>(errorCode, detail(), Optional.ofNullable(getCause()));
    }
}
