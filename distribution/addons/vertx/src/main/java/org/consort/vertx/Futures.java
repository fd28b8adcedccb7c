package org.consort.vertx;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Converts Consort's futures into those of Vert.x. An exception that a call throws fails the future too. */
final class Futures {

    private Futures() {}

    /** Makes a call. The future's handlers run on the caller's context. */
    static <T> Future<T> call(Vertx vertx, Supplier<CompletableFuture<T>> call) {
        return Future.fromCompletionStage(started(call), vertx.getOrCreateContext())
                .recover(Futures::unwrapped);
    }

    /** Makes a call. The future's handlers run on any thread. */
    static <T> Future<T> call(Supplier<CompletableFuture<T>> call) {
        return Future.fromCompletionStage(started(call)).recover(Futures::unwrapped);
    }

    private static <T> CompletableFuture<T> started(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <T> Future<T> unwrapped(Throwable failure) {
        return Future.failedFuture(
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure);
    }
}
