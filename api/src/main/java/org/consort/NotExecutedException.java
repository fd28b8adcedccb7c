package org.consort;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The request was not executed, and never will be. It is safe to try again; {@link #isRetryable} says whether that can
 * help.
 *
 * <p>With the reason {@link Outcome.Reason#BUSY} it has no stack trace, so that an overloaded node does not spend its
 * time on those.
 */
public final class NotExecutedException extends ConsortException {

    private static final long serialVersionUID = 1L;

    private final Outcome.Reason reason;

    /** Creates an exception whose detail says what happened and what to do. */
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
     * Whether the same request may succeed after a pause. Nothing succeeds once the group's state is
     * {@link Group.State#LEFT}.
     */
    public boolean isRetryable() {
        return reason.isRetryable();
    }

    @Override
    public <T> Outcome.NotExecuted<T> outcome() {
        return new Outcome.NotExecuted<>(reason, detail(), Optional.ofNullable(getCause()));
    }
}
