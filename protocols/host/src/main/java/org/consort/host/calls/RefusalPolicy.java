package org.consort.host.calls;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Decides what happens to a call whose future has already failed when the call returns. Thread-safe. */
public interface RefusalPolicy {

    /** The timeout of a call that has none. */
    long NO_TIMEOUT = Long.MAX_VALUE;

    /** The policy that returns every failure to the caller at once. */
    RefusalPolicy NON_BLOCKING = new RefusalPolicy() {
        @Override
        public <T> CompletableFuture<T> handle(
                CompletableFuture<T> failed, long timeoutNanos, LongFunction<CompletableFuture<T>> attempt) {
            return failed;
        }
    };

    /**
     * Returns the future that the caller gets for a failed call. May block, so the thread must hold no lock. Call this
     * method only after a failure, so that an accepted call does not have to allocate the last argument.
     *
     * @param timeoutNanos the call's own timeout, which includes any wait in this method
     * @param attempt repeats the call with what is left of that timeout, which is positive
     */
    <T> CompletableFuture<T> handle(
            CompletableFuture<T> failed, long timeoutNanos, LongFunction<CompletableFuture<T>> attempt);
}
