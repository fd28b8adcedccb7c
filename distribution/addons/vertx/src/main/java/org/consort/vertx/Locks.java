package org.consort.vertx;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.internal.FutureInternal;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Registration;
import org.consort.objects.DistributedLock;
import org.consort.objects.HeldLock;
import org.jspecify.annotations.Nullable;

/**
 * The locks of one Vert.x node. Vert.x can't tell a holder that its lock was lost. So a lock fences the writes of its
 * <em>owners</em>: the context on which it is handed over, and the requesting thread if that has no context.
 * Thread-safe.
 */
final class Locks {

    /**
     * A release in Vert.x has no future, and takes a round trip. A shorter wait could miss a lock whose release has
     * been called in time.
     */
    private static final long SHORTEST_WAIT_MILLIS = 100;

    private final Group group;
    private final Vertx vertx;
    private final Set<CompletableFuture<?>> requests = ConcurrentHashMap.newKeySet();

    /** The locks of each owner, oldest first. */
    private final Map<Object, Set<HeldLock>> held = new ConcurrentHashMap<>();

    /** Guards the changes of {@link #held}, so that no write is fenced by a lock whose release has begun. */
    private final ReentrantLock guard = new ReentrantLock();

    private volatile boolean isClosed;

    Locks(Group group, Vertx vertx) {
        this.group = group.nonBlocking();
        this.vertx = vertx;
    }

    void acquire(String name, long timeoutMillis, Completable<Lock> promise) {
        // Vert.x creates a new context for each call from a thread that has none.
        Context context = promise instanceof FutureInternal<?> future ? future.context() : null;
        List<Object> owners = List.of(caller(), Objects.requireNonNullElse(context, caller()));
        Duration timeout = Duration.ofMillis(timeoutMillis == 0 ? 0 : Math.max(timeoutMillis, SHORTEST_WAIT_MILLIS));
        Futures.call(() -> {
                    CompletableFuture<Optional<HeldLock>> request =
                            DistributedLock.of(group, name).tryLockAsync(timeout);
                    requests.add(request);
                    request.whenComplete((lock, failure) -> requests.remove(request));
                    // The message is that of Vert.x's own locks.
                    return request.thenApply(lock -> hold(
                            owners, lock.orElseThrow(() -> new VertxException("Timed out waiting to get lock", true))));
                })
                .onComplete(promise);
    }

    private static Object caller() {
        return Objects.requireNonNullElse(Vertx.currentContext(), Thread.currentThread());
    }

    private Lock hold(List<Object> owners, HeldLock lock) {
        owners.forEach(owner -> guarded(
                () -> held.computeIfAbsent(owner, any -> new LinkedHashSet<>()).add(lock)));
        if (isClosed) {
            release(owners, lock);
            throw new IllegalStateException("this node has left the cluster");
        }
        return () -> release(owners, lock);
    }

    private void release(List<Object> owners, HeldLock lock) {
        owners.forEach(owner -> guarded(() -> held.computeIfPresent(owner, (same, locks) -> {
            locks.remove(lock);
            return locks.isEmpty() ? null : locks;
        })));
        // The future fails only if the lock was lost, which the objects have logged.
        var unused = lock.releaseAsync();
    }

    /** Starts a read. */
    <T> Future<T> read(Supplier<CompletableFuture<T>> call) {
        return Futures.call(vertx, call);
    }

    /**
     * Starts a write that takes effect only if the caller has lost no lock. It names only the oldest lock, because a
     * node that loses a lock loses its older ones too, unless an operator has released it.
     */
    @SuppressWarnings("try") // The fence applies to the thread.
    <T> Future<T> write(Supplier<CompletableFuture<T>> call) {
        Object owner = caller();
        if (!held.containsKey(owner)) {
            return Futures.call(vertx, call);
        }
        return guarded(() -> {
            Optional<HeldLock> oldest =
                    held.getOrDefault(owner, Set.of()).stream().findFirst();
            try (Registration fence =
                    oldest.map(lock -> lock.grant().fenceThisThread()).orElse(() -> {})) {
                return Futures.call(vertx, call);
            }
        });
    }

    /** Withdraws all requests, and releases all locks. Vert.x has undeployed the verticles by then. */
    CompletableFuture<Void> close() {
        isClosed = true;
        requests.forEach(request -> request.cancel(false));
        List<HeldLock> all = guarded(
                () -> held.values().stream().flatMap(Set::stream).distinct().toList());
        return CompletableFuture.allOf(all.stream().map(HeldLock::releaseAsync).toArray(CompletableFuture<?>[]::new));
    }

    private <T extends @Nullable Object> T guarded(Supplier<T> step) {
        guard.lock();
        try {
            return step.get();
        } finally {
            guard.unlock();
        }
    }
}
