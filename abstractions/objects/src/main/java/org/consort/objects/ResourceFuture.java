package org.consort.objects;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.spi.CallbackFuture;

/**
 * The future of something that its receiver must release. The JDK skips a stage whose own future has been cancelled or
 * has timed out, and the value would then reach nobody. So callers get only copies of those futures. Completing a copy
 * early cancels the request; if that is too late, the stage runs.
 */
final class ResourceFuture<T> extends CallbackFuture<T> {

    private final CompletableFuture<?> request;

    /** Creates the future of a request. */
    ResourceFuture() {
        this.request = this;
    }

    private ResourceFuture(CompletableFuture<?> request) {
        this.request = request;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ResourceFuture<>(request);
    }

    @Override
    public boolean complete(T value) {
        return withdrawIf(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return withdrawIf(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return withdrawIf(super.cancel(mayInterrupt));
    }

    private boolean withdrawIf(boolean hasCompleted) {
        if (hasCompleted && !request.isDone()) {
            request.cancel(false);
        }
        return hasCompleted;
    }

    private static <U> CompletableFuture<U> shielded(CompletableFuture<U> stage) {
        return stage.copy();
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> function) {
        return shielded(super.thenApply(function));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function) {
        return shielded(super.thenApplyAsync(function));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function, Executor executor) {
        return shielded(super.thenApplyAsync(function, executor));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
        return shielded(super.thenAccept(action));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
        return shielded(super.thenAcceptAsync(action));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
        return shielded(super.thenAcceptAsync(action, executor));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
        return shielded(super.thenCompose(function));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> function) {
        return shielded(super.thenComposeAsync(function));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
        return shielded(super.thenComposeAsync(function, executor));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
        return shielded(super.handle(function));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> function) {
        return shielded(super.handleAsync(function));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> function, Executor executor) {
        return shielded(super.handleAsync(function, executor));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        return shielded(super.whenComplete(action));
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return shielded(super.whenCompleteAsync(action));
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        return shielded(super.whenCompleteAsync(action, executor));
    }
}
