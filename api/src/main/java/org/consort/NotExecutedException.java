package org.consort;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The request was not executed, and never will be. It is safe to try again; {@link #isRetryable} indicates whether a
 * retry can succeed.
 *
 * <p>With the reason {@link Outcome.Reason#BUSY} the exception has no stack trace, so that an overloaded node does not
 * spend time creating stack traces.
 */
public final class NotExecutedException extends ConsortException {

    private static final long serialVersionUID = 1L;

    private final Outcome.Reason reason;

    /** Creates an exception whose detail describes what happened and what to do. */
    public NotExecutedException(Outcome.Reason reason, String detail) {
        this(reason, detail, null);
    }

    /** Creates an exception with a cause. */
    public NotExecutedException(Outcome.Reason reason, String detail, @Nullable Throwable cause) {
        super(reason.name(), detail, cause, reason != Outcome.Reason.BUSY);
        this.reason = reason;
    }

    /** Why the request was not executed. */
    public Outcome.Reason reason() {
        return reason;
    }

    /**
     * Returns true if the same request may succeed when it is retried after a pause. No request succeeds once the
     * group's state is {@link Group.State#LEFT}.
     */
    public boolean isRetryable() {
        return reason.isRetryable();
    }

    @Override
    public <T> Outcome.NotExecuted<T> outcome() {
        return new Outcome.NotExecuted<>(reason, detail(), Optional.ofNullable(getCause()));
    }
}
