package org.consort.database.machine;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Reply;
import org.consort.database.LockHandle;
import org.jspecify.annotations.Nullable;

/** What this node keeps across the incarnations of its member: the serving state machine, callers that wait for locks, and watches. Thread-safe. */
final class LocalRegistry {

    private final AtomicReference<@Nullable DatabaseStateMachine> serving = new AtomicReference<>();
    private final Map<Long, CompletableFuture<Reply<LockHandle>>> callers = new ConcurrentHashMap<>();
    private final AtomicLong tokens = new AtomicLong();
    private final Watchers watchers = new Watchers(this);
    private final OrphanedLocks orphans = new OrphanedLocks(this);
    private final DatabaseCounters counters = new DatabaseCounters();

    void serve(DatabaseStateMachine machine) {
        serving.set(machine);
    }

    /** The state machine that applies the log, or the last one that did; empty before the first. */
    Optional<DatabaseStateMachine> serving() {
        return Optional.ofNullable(serving.get());
    }

    /**
     * Called while this node reads another state. The last state stays readable until the new one is complete, unless both
     * would take more than a quarter of the heap.
     *
     * @param comingBytes memory that the new state takes so far
     * @param heapBytes maximum heap size of this JVM
     */
    void makeRoom(long comingBytes, long heapBytes) {
        DatabaseStateMachine last = serving.get();
        if (last != null
                && !last.state().isEmptied()
                && last.state().store().heapBytes() + comingBytes > heapBytes / 4) {
            last.forget();
        }
    }

    Watchers watchers() {
        return watchers;
    }

    OrphanedLocks orphans() {
        return orphans;
    }

    DatabaseCounters counters() {
        return counters;
    }

    /** Registers a caller that waits for a lock, and returns its token. */
    long register(CompletableFuture<Reply<LockHandle>> caller) {
        long token = tokens.incrementAndGet();
        callers.put(token, caller);
        return token;
    }

    Optional<CompletableFuture<Reply<LockHandle>>> takeCaller(long token) {
        return Optional.ofNullable(callers.remove(token));
    }
}
