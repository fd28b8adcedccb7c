package org.consort.features.machine;

import static java.util.Objects.requireNonNullElse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Calls a feature runtime, and converts its failures to messages. */
final class RuntimeCalls {

    private RuntimeCalls() {}

    /**
     * Calls the runtime, and converts a thrown exception to a failed future. If the exception propagated through the
     * state machine, it would stop the member.
     */
    static <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the message of a failure. The result is never empty, because an empty problem text means success. */
    static String message(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException ? requireNonNullElse(failure.getCause(), failure) : failure;
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.toString() : message;
    }
}
