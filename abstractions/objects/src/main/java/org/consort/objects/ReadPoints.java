package org.consort.objects;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.consort.Outcome;
import org.consort.spi.ValueFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent reads share one request, after which each reads the replica on its own thread. The next request is
 * sent when the readers of the previous one have been woken, so that busy readers can join it. Thread-safe.
 */
final class ReadPoints<T> {

    private final Supplier<CompletableFuture<T>> query;

    /** Guards the fields below. */
    private final Lock lock = new ReentrantLock();

    private boolean isAsking;

    /** The answer to the request that has not been sent yet, if a reader waits for it. */
    private @Nullable CompletableFuture<Outcome<T>> next;

    /** @param query sends any linearizable read */
    ReadPoints(Supplier<CompletableFuture<T>> query) {
        this.query = query;
    }

    /** Returns the answer to a request that is sent after this call has begun. */
    CompletableFuture<T> request() {
        CompletableFuture<Outcome<T>> answer;
        boolean wasAsking;
        lock.lock();
        try {
            answer = next == null ? new CompletableFuture<>() : next;
            wasAsking = isAsking;
            next = wasAsking ? answer : null;
            isAsking = true;
        } finally {
            lock.unlock();
        }
        if (!wasAsking) {
            ask(answer);
        }
        // A reader that gives up cancels its own copy.
        return ValueFuture.of(answer.copy());
    }

    private void ask(@Nullable CompletableFuture<Outcome<T>> first) {
        for (var answer = first; answer != null; answer = takeNext()) {
            try {
                CompletableFuture<Boolean> woken = Outcome.of(query.get())
                        .exceptionally(ReadPoints::failed)
                        .thenApply(answer::complete);
                if (!woken.isDone()) {
                    woken.whenComplete((done, failure) -> ask(takeNext()));
                    return;
                }
            } catch (RuntimeException | Error e) {
                answer.complete(failed(e));
            }
        }
    }

    private static <T> Outcome<T> failed(Throwable cause) {
        return new Outcome.Unknown<>("the read failed: " + cause, Optional.of(cause));
    }

    private @Nullable CompletableFuture<Outcome<T>> takeNext() {
        lock.lock();
        try {
            CompletableFuture<Outcome<T>> answer = next;
            next = null;
            isAsking = answer != null;
            return answer;
        } finally {
            lock.unlock();
        }
    }
}
