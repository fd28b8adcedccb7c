package org.consort.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.consort.spi.CallbackFuture;

/**
 * The asynchronous reads of a session. One task waits until the replica can serve all reads that are queued, so they
 * share a round trip and a thread. Each read then runs on the thread that completes its future. Thread-safe.
 */
final class AsyncReads {

    private final Runnable awaitReplica;
    private final Room room = new Room("asynchronous reads");
    private final Queue<Pending<?>> queue = new ConcurrentLinkedQueue<>();
    private final Runnable serveSoon = ListenerPool.REQUESTS.serial(this::serve);

    private record Pending<T>(Supplier<T> read, CompletableFuture<T> future, ListenerPool completer) {

        void complete(Optional<Throwable> failure) {
            try {
                failure.ifPresentOrElse(future::completeExceptionally, () -> future.complete(read.get()));
            } catch (RuntimeException | Error e) {
                future.completeExceptionally(e);
            }
        }
    }

    /** @param awaitReplica blocks until the replica can serve the reads that began before its call, or throws */
    AsyncReads(Runnable awaitReplica) {
        this.awaitReplica = awaitReplica;
    }

    /**
     * Queues a read.
     *
     * @param written completes when the writes that the read must see have their outcomes
     * @param read reads this node's replica. It may run application code
     */
    <T> CompletableFuture<T> submit(Table table, CompletableFuture<Void> written, Supplier<T> read) {
        return room.enter(table, () -> {
            Pending<T> pending = new Pending<>(read, new CallbackFuture<>(), ListenerPool.completions());
            written.thenRun(() -> {
                queue.add(pending);
                serveSoon.run();
            });
            return pending.future();
        });
    }

    private void serve() {
        List<Pending<?>> reads = new ArrayList<>();
        for (Pending<?> next = queue.poll(); next != null; next = queue.poll()) {
            reads.add(next);
        }
        if (reads.isEmpty()) {
            return;
        }
        Optional<Throwable> failure = tryAwaitReplica();
        room.leave(reads.size());
        ListenerPool.Batch completions = new ListenerPool.Batch();
        reads.forEach(pending -> completions.add(pending.completer(), () -> pending.complete(failure)));
        completions.execute();
    }

    private Optional<Throwable> tryAwaitReplica() {
        try {
            awaitReplica.run();
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            return Optional.of(e);
        }
    }
}
