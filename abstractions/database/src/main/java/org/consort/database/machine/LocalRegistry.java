package org.consort.database.machine;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Outcome;
import org.consort.database.LockHandle;
import org.consort.models.ModelRegistry;

/** What this node keeps across the incarnations of its member: the serving state machine, callers that wait for locks, and watches. Thread-safe. */
final class LocalRegistry extends ModelRegistry<DatabaseStateMachine, DatabaseCounters> {

    private final Map<Long, CompletableFuture<Outcome<LockHandle>>> callers = new ConcurrentHashMap<>();
    private final AtomicLong tokens = new AtomicLong();
    private final Watchers watchers = new Watchers(this);
    private final OrphanedLocks orphans = new OrphanedLocks(this);

    LocalRegistry() {
        super(new DatabaseCounters());
    }

    /**
     * Called while this node reads another state. The last state stays readable until the new one is complete, unless both
     * would take more than a quarter of the heap.
     *
     * @param comingBytes memory that the new state takes so far
     * @param heapBytes maximum heap size of this JVM
     */
    void makeRoom(long comingBytes, long heapBytes) {
        DatabaseStateMachine last = serving().orElse(null);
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

    /** Registers a caller that waits for a lock, and returns its token. */
    long register(CompletableFuture<Outcome<LockHandle>> caller) {
        long token = tokens.incrementAndGet();
        callers.put(token, caller);
        return token;
    }

    Optional<CompletableFuture<Outcome<LockHandle>>> takeCaller(long token) {
        return Optional.ofNullable(callers.remove(token));
    }
}
