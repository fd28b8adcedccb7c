package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.spi.ValueFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent reads share one request, after which each reads the replica on its own thread. The next request is
 * sent when the readers of the previous one have been woken, so that busy readers can join it.
 *
 * <p>The group's thread wakes a lone reader itself, and leaves the readers of a shared request to another thread. This
 * class takes no lock, so that no reader can hold up the group's thread. Thread-safe.
 */
final class ReadPoints<T> {

    private final Function<Executor, CompletableFuture<T>> query;
    private final Executor waker;

    /** The value of {@link #next} while a request is in progress, and no reader waits for a later one. */
    private final CompletableFuture<Outcome<T>> unwanted = new CompletableFuture<>();

    /** The answer to the request that has not been sent yet; null if no request is in progress. */
    private final AtomicReference<@Nullable CompletableFuture<Outcome<T>>> next = new AtomicReference<>();

    /**
     * Creates an idle instance.
     *
     * @param query sends any linearizable read, and completes its future with the given executor
     * @param waker wakes the readers of a shared request
     */
    ReadPoints(Function<Executor, CompletableFuture<T>> query, Executor waker) {
        this.query = query;
        this.waker = waker;
    }

    /** Returns the answer to a request that is sent after this call has begun. */
    CompletableFuture<T> request() {
        CompletableFuture<Outcome<T>> own = new CompletableFuture<>();
        CompletableFuture<Outcome<T>> shared =
                requireNonNull(next.updateAndGet(old -> old == null ? unwanted : old.equals(unwanted) ? own : old));
        if (shared.equals(unwanted)) {
            ask(own, Runnable::run);
            return ValueFuture.of(own);
        }
        // A reader that gives up cancels its own copy.
        return ValueFuture.of(shared.copy());
    }

    private void ask(CompletableFuture<Outcome<T>> first, Executor firstCompleter) {
        Executor completer = firstCompleter;
        for (var answer = first; answer != null; answer = takeNext()) {
            try {
                CompletableFuture<Boolean> woken = Outcome.of(query.apply(completer))
                        .exceptionally(ReadPoints::failed)
                        .thenApply(answer::complete);
                if (!woken.isDone()) {
                    woken.whenComplete((done, failure) -> askNext());
                    return;
                }
            } catch (RuntimeException | Error e) {
                answer.complete(failed(e));
            }
            completer = waker;
        }
    }

    private void askNext() {
        CompletableFuture<Outcome<T>> answer = takeNext();
        if (answer != null) {
            ask(answer, waker);
        }
    }

    private static <T> Outcome<T> failed(Throwable cause) {
        return new Outcome.Unknown<>("the read failed: " + cause, Optional.of(cause));
    }

    private @Nullable CompletableFuture<Outcome<T>> takeNext() {
        while (true) {
            CompletableFuture<Outcome<T>> answer = next.get();
            boolean isWanted = !unwanted.equals(answer);
            if (next.compareAndSet(answer, isWanted ? unwanted : null)) {
                return isWanted ? answer : null;
            }
        }
    }
}
