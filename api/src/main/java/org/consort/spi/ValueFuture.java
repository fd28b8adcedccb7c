package org.consort.spi;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.jspecify.annotations.Nullable;

/**
 * The future that a model returns to its users. It is a view of the future of an {@link Outcome}: it completes with the result, or
 * exceptionally with a {@link ConsortException}.
 *
 * <p>A user who cancels or completes the view completes the future behind it. That future alone decides any race, so a model always knows
 * whether the user has received a result, such as a lock.
 */
public final class ValueFuture<T> extends CallbackFuture<T> implements Outcome.Source<T> {

    private final CompletableFuture<Outcome<T>> outcome;

    private ValueFuture(CompletableFuture<Outcome<T>> outcome) {
        super(outcome);
        this.outcome = outcome;
    }

    /** Returns a view of this future. */
    public static <T> CompletableFuture<T> of(CompletableFuture<Outcome<T>> outcome) {
        ValueFuture<T> view = new ValueFuture<>(outcome);
        var unused = outcome.handle(view::show);
        return view;
    }

    /** Returns a future that has failed already. */
    public static <T> CompletableFuture<T> failed(Outcome.Failure<?> failure) {
        return CompletableFuture.failedFuture(failure.exception());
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

    /** Another thread may have been first and not have updated this view yet, but the caller expects it to be done. */
    private boolean shown(boolean wasFirst) {
        var unused = outcome.handle(this::show);
        return wasFirst;
    }

    private boolean show(Outcome<T> result, @Nullable Throwable thrown) {
        if (thrown != null) {
            return super.completeExceptionally(thrown);
        }
        return result instanceof Outcome.Failure<T> failure
                ? super.completeExceptionally(failure.exception())
                : super.complete(result.orThrow());
    }
}
