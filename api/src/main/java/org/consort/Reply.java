package org.consort;

import java.util.Optional;
import java.util.function.Function;

/**
 * The outcome of a request to a model, such as the database, the shared memory or the agreements.
 *
 * @param <T> the type of the result
 */
public sealed interface Reply<T> {

    /**
     * The request was executed.
     *
     * @param receipt its position in the log; for a read, the position up to which the state includes the log
     * @param value the result
     */
    record Done<T>(Receipt receipt, T value) implements Reply<T> {}

    /**
     * The model has refused the request: nothing has changed.
     *
     * @param reason why
     * @param detail a message for operators: what happened and what to do
     */
    record Refused<T>(ErrorCode reason, String detail) implements Reply<T> {}

    /**
     * The request was not ordered, and never will be. It is safe to try again.
     *
     * @param reason why
     * @param detail a message for operators: what happened and what to do
     */
    record Rejected<T>(Outcome.Reason reason, String detail) implements Reply<T> {

        /** The reply to a request whose log entry was rejected. */
        public Rejected(Outcome.Rejected outcome) {
            this(outcome.reason(), outcome.detail());
        }
    }

    /**
     * The request may have been executed, or may yet be. To find out, read the data that it would have written, once this node is in the group again.
     * A request with a condition can safely be repeated.
     *
     * @param detail a message for operators: what happened and what to do
     */
    record Unknown<T>(String detail) implements Reply<T> {}

    /**
     * The result, for callers that treat every other reply as an error.
     *
     * @throws ReplyException if the request was not executed, or may not have been
     */
    default T orThrow() {
        if (this instanceof Done<T> done) {
            return done.value();
        }
        throw new ReplyException(this);
    }

    /** The same reply, with this function applied to its result if it has one. */
    default <R> Reply<R> map(Function<? super T, ? extends R> function) {
        if (this instanceof Done<T> done) {
            return new Done<>(done.receipt(), function.apply(done.value()));
        } else if (this instanceof Refused<T> no) {
            return new Refused<>(no.reason(), no.detail());
        } else if (this instanceof Rejected<T> no) {
            return new Rejected<>(no.reason(), no.detail());
        }
        return new Unknown<>(((Unknown<T>) this).detail());
    }

    /**
     * The same reply with another result type, for a request that depended on this one.
     *
     * @throws IllegalStateException if this request was executed
     */
    default <R> Reply<R> missed() {
        return map(value -> {
            throw new IllegalStateException("the request was executed");
        });
    }

    /** Why the model refused it; empty if it did not. */
    default Optional<ErrorCode> refusal() {
        return this instanceof Refused<T> refused ? Optional.of(refused.reason()) : Optional.empty();
    }

    /** True if the request was executed. */
    default boolean isDone() {
        return this instanceof Done;
    }
}
