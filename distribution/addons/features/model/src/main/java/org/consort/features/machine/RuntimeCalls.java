package org.consort.features.machine;

import static java.util.Objects.requireNonNullElse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Turns the failures of a runtime into messages. */
final class RuntimeCalls {

    private RuntimeCalls() {}

    /** Calls the runtime. An exception from it must not stop the member, as one from the state machine would. */
    static <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Never empty, because an empty problem means success. */
    static String message(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException ? requireNonNullElse(failure.getCause(), failure) : failure;
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.toString() : message;
    }
}
