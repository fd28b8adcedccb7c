package org.consort.spi;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.jspecify.annotations.Nullable;

/**
 * The future that a model returns to its users. It is a view of the future of an {@link Outcome}: it completes with the
 * result, or exceptionally with a {@link ConsortException}.
 *
 * <p>A user who cancels or completes the view completes the underlying outcome future. That future alone decides a race
 * between the user and the model, so a model always knows whether the user has received a result, such as a lock.
 * {@link #obtrudeValue} and {@link #obtrudeException} could discard that result, so they throw
 * {@link UnsupportedOperationException}.
 */
public final class ValueFuture<T> extends CallbackFuture<T> implements Outcome.Source<T> {

    private final CompletableFuture<Outcome<T>> outcome;

    private ValueFuture(CompletableFuture<Outcome<T>> outcome) {
        super(outcome);
        this.outcome = outcome;
    }

    /** Returns a future for users that reflects the given outcome future. */
    public static <T> CompletableFuture<T> of(CompletableFuture<Outcome<T>> outcome) {
        ValueFuture<T> view = new ValueFuture<>(outcome);
        outcome.handle(view::completeFrom);
        return view;
    }

    /** Returns a future that has failed already. */
    public static <T> CompletableFuture<T> failed(Outcome.Failure<?> failure) {
        return failed(failure.exception());
    }

    @Override
    public CompletableFuture<Outcome<T>> outcome() {
        return outcome;
    }

    @Override
    public boolean complete(T value) {
        return shown(outcome.complete(new Outcome.Done<>(Receipt.NONE, value)));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return shown(outcome.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return completeExceptionally(new CancellationException()) || isCancelled();
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        requireNonNull(supplier, "supplier");
        outcome.completeAsync(() -> new Outcome.Done<>(Receipt.NONE, supplier.get()), executor);
        return this;
    }

    @Override
    public void obtrudeValue(T value) {
        throw new UnsupportedOperationException("the result of a request can't be overwritten: use complete");
    }

    @Override
    public void obtrudeException(Throwable failure) {
        throw new UnsupportedOperationException(
                "the result of a request can't be overwritten: use completeExceptionally");
    }

    /**
     * Returns true if this future is done, after first copying the result if the outcome future has completed. This is
     * needed because other dependents of the outcome future may run before the stage that updates this future.
     * {@link #join} and {@link #get} also call this method.
     */
    @Override
    public boolean isDone() {
        if (!super.isDone() && outcome.isDone()) {
            outcome.handle(this::completeFrom);
        }
        return super.isDone();
    }

    @Override
    public boolean isCancelled() {
        return isDone() && super.isCancelled();
    }

    @Override
    public boolean isCompletedExceptionally() {
        return isDone() && super.isCompletedExceptionally();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        return isDone() ? join() : valueIfAbsent;
    }

    /**
     * Brings this future up to date with the outcome future, and returns {@code wasFirst}. Another thread may have
     * completed the outcome future without updating this future yet, but the caller expects this future to be done.
     */
    private boolean shown(boolean wasFirst) {
        return isDone() && wasFirst;
    }

    private boolean completeFrom(@Nullable Outcome<T> result, @Nullable Throwable thrown) {
        if (result == null) {
            // If there is no exception either, the user has abandoned the request by completing the outcome with null.
            // Treat that as a cancellation.
            return super.completeExceptionally(thrown != null ? thrown : new CancellationException());
        }
        return result instanceof Outcome.Failure<T> failure
                ? super.completeExceptionally(failure.exception())
                : super.complete(result.orThrow());
    }
}
