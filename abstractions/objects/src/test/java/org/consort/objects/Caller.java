package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.spi.Blocking;

/** A call that runs on a separate thread, together with its future result. */
record Caller<T>(Thread thread, CompletableFuture<T> result) {

    private static final ThreadLocal<ThreadKind> KIND = ThreadLocal.withInitial(() -> ThreadKind.PLAIN);

    /** Starts the call on a new thread of the same {@code ThreadKind} as the current thread. */
    static <T> Caller<T> start(Callable<T> call) {
        return start(KIND.get(), call);
    }

    static <T> Caller<T> start(ThreadKind kind, Callable<T> call) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<T> result = new CompletableFuture<>();
        kind.execute(() -> {
            Thread.interrupted();
            KIND.set(kind);
            thread.complete(Thread.currentThread());
            try {
                result.complete(call.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return new Caller<>(Blocking.join(thread), result);
    }

    /** Runs a call on the given number of threads for each group, and returns all results. */
    static <T> List<T> onAll(List<Group> groups, int threads, Function<Group, Callable<T>> call) {
        List<Caller<T>> callers = groups.stream()
                .map(call)
                .flatMap(each -> IntStream.range(0, threads).mapToObj(i -> start(each)))
                .toList();
        return callers.stream().map(Caller::join).toList();
    }

    /** Waits until the group has this many locks that are held or requested. */
    static void awaitLocks(Group group, int count) {
        awaitAt(group, () -> group.get(Database.class).locks().join().size() == count);
    }

    /** Waits until a table has this many rows. */
    static void awaitRows(Group group, String table, int count) {
        Database database = group.get(Database.class);
        awaitAt(
                group,
                () -> database.tables().containsKey(table)
                        && database.tables().get(table).rows() == count);
    }

    /**
     * Waits until the condition is true, checking it again after each round trip to the group. Fails after a timeout.
     */
    static void awaitAt(Group group, BooleanSupplier condition) {
        Deadline deadline = Deadline.forRequest();
        while (!condition.getAsBoolean()) {
            assertFalse(deadline.isOver(), "the condition does not hold");
            group.readPoint().join();
        }
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(30, TimeUnit.SECONDS);
        assertNotNull(next, "nothing has arrived");
        return next;
    }

    static Throwable failureOf(CompletableFuture<?> future) {
        return assertThrows(CompletionException.class, future::join).getCause();
    }

    T join() {
        return Blocking.join(result.copy().orTimeout(60, TimeUnit.SECONDS));
    }

    Throwable failure() {
        return assertThrows(CompletionException.class, this::join).getCause();
    }
}
