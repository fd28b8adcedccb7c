package org.consort;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a request as a value, for callers that prefer this to a {@link ConsortException}.
 *
 * <pre>{@code
 * Outcome<Long> outcome = Outcome.of(database.put("orders", key, value)).join();
 * if (outcome instanceof Outcome.Unknown) {
 *     // read the row to find out
 * }
 * }</pre>
 *
 * @param <T> the type of the result
 */
public sealed interface Outcome<T> {

    /**
     * Returns a future that completes with the outcome of a request, on the same thread as the given future. It
     * completes exceptionally only if the request ends with an exception that is not a {@link ConsortException}, for
     * example because it was cancelled. Cancelling the returned future, or letting it time out, also cancels or times
     * out the given future.
     */
    // The cast is safe, because a future of T that implements Source is always a Source of T.
    @SuppressWarnings("unchecked")
    static <T> CompletableFuture<Outcome<T>> of(CompletableFuture<T> request) {
        if (request instanceof Source<?> source) {
            return ((Source<T>) source).outcome();
        }
        CompletableFuture<Outcome<T>> outcome = request.newIncompleteFuture();
        // Unlike whenComplete, handle does not wrap a failure in a new exception with a stack trace.
        request.handle((value, thrown) -> complete(outcome, value, thrown));
        outcome.exceptionally(gaveUp -> {
            request.completeExceptionally(gaveUp);
            return null;
        });
        return outcome;
    }

    private static <T> boolean complete(CompletableFuture<Outcome<T>> outcome, T value, @Nullable Throwable thrown) {
        if (thrown == null) {
            return outcome.complete(new Done<>(value instanceof Receipt receipt ? receipt : Receipt.NONE, value));
        }
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        return cause instanceof ConsortException failure
                ? outcome.complete(failure.outcome())
                : outcome.completeExceptionally(thrown);
    }

    /**
     * The request was executed.
     *
     * @param receipt the request's position in the log; for a read, the position of the last entry that is reflected in
     *     the state that was read. It is {@link Receipt#NONE} for stack changes, services and jobs, and if {@link #of}
     *     was given a future that is derived from the request's future, and not the request's future itself
     * @param value the result
     */
    record Done<T>(Receipt receipt, T value) implements Outcome<T> {}

    /** The request was not executed, or may not have been. */
    sealed interface Failure<T> extends Outcome<T> {

        /** What happened and what to do, as a human-readable message. */
        String detail();

        /** The exception that caused the failure, if there was one. */
        Optional<Throwable> cause();

        /** Creates the exception that reports this failure. */
        ConsortException exception();
    }

    /** The request was not executed, and never will be. See {@link NotExecutedException}. */
    record NotExecuted<T>(Reason reason, String detail, Optional<Throwable> cause) implements Failure<T> {

        /** Creates a failure without a cause. */
        public NotExecuted(Reason reason, String detail) {
            this(reason, detail, Optional.empty());
        }

        @Override
        public NotExecutedException exception() {
            return new NotExecutedException(reason, detail, cause.orElse(null));
        }

        @Override
        public String toString() {
            return "NotExecuted[reason=" + reason + ", detail=" + detail + "]";
        }
    }

    /** The model has rejected the request, and nothing has changed. See {@link RejectedException}. */
    record Rejected<T>(ErrorCode errorCode, String detail, Optional<Throwable> cause) implements Failure<T> {

        /** Creates a failure without a cause. */
        public Rejected(ErrorCode errorCode, String detail) {
            this(errorCode, detail, Optional.empty());
        }

        @Override
        public RejectedException exception() {
            return new RejectedException(errorCode, detail, cause.orElse(null));
        }

        @Override
        public String toString() {
            return "Rejected[errorCode=" + errorCode + ", detail=" + detail + "]";
        }
    }

    /** The request may have been executed, or may yet be. See {@link OutcomeUnknownException}. */
    record Unknown<T>(String detail, Optional<Throwable> cause) implements Failure<T> {

        /** Creates a failure without a cause. */
        public Unknown(String detail) {
            this(detail, Optional.empty());
        }

        @Override
        public OutcomeUnknownException exception() {
            return new OutcomeUnknownException(detail, cause.orElse(null));
        }

        @Override
        public String toString() {
            return "Unknown[detail=" + detail + "]";
        }
    }

    /**
     * <b>For implementers of models only.</b> Implemented by a future that can supply the full outcome of its request,
     * including the receipt.
     */
    interface Source<T> {

        /** Returns a future that completes with the outcome. Applications call {@link Outcome#of} instead. */
        CompletableFuture<Outcome<T>> outcome();
    }

    /** Why a request was not executed. */
    enum Reason {
        /**
         * A limit has been reached, because requests are submitted faster than the group can process them. Try again
         * later.
         */
        BUSY,
        /** Too few members can be reached to find out in time whether this member is up to date. Try again later. */
        BLOCKED,
        /** The payload is larger than the group's limit. */
        TOO_LARGE,
        /**
         * The node has not joined the group yet, or is no longer in it. Try again later, unless the group's state is
         * {@link Group.State#LEFT}.
         */
        NOT_A_MEMBER,
        /** The group, the model or the addressed part of it does not exist. */
        NO_SUCH_TARGET,
        /** The request can't be accepted in its current form. The detail message explains why. */
        REFUSED;

        /** Returns true if the same request may succeed when it is retried after a pause. */
        public boolean isRetryable() {
            return this == BUSY || this == BLOCKED || this == NOT_A_MEMBER;
        }
    }

    /** Returns true if the request is known to have been executed. */
    default boolean isDone() {
        return this instanceof Done;
    }

    /** The error code if the model has rejected the request; otherwise empty. */
    default Optional<ErrorCode> rejection() {
        return this instanceof Rejected<T> rejected ? Optional.of(rejected.errorCode()) : Optional.empty();
    }

    /** Returns true if the model has rejected the request with the given error code. */
    default boolean isRejected(ErrorCode code) {
        return rejection().equals(Optional.of(code));
    }

    /**
     * Returns the result.
     *
     * @throws ConsortException if the request was not executed, or may not have been
     */
    default T orThrow() {
        if (this instanceof Done<T> done) {
            return done.value();
        }
        throw ((Failure<T>) this).exception();
    }

    /** Returns this outcome with the given function applied to its result. A failure is returned unchanged. */
    default <R> Outcome<R> map(Function<? super T, ? extends R> function) {
        return this instanceof Done<T> done ? new Done<>(done.receipt(), function.apply(done.value())) : asFailure();
    }

    /**
     * <b>For implementers of models only.</b> Returns this failure with another result type, so that it can be the
     * outcome of a request that depended on this request.
     *
     * @throws IllegalStateException if this request was executed
     */
    @SuppressWarnings("unchecked") // The cast is safe, because a failure contains no value of type T.
    default <R> Failure<R> asFailure() {
        if (isDone()) {
            throw new IllegalStateException("the request was executed");
        }
        return (Failure<R>) this;
    }
}
