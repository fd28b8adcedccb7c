package org.consort.objects;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Some asynchronous writes that have no outcome yet, such as those of one thread. Thread-safe. */
final class WriteSet {

    private static final ThreadLocal<@Nullable WriteSet> OF_THREAD = new ThreadLocal<>();
    private static final CompletableFuture<Void> NONE = CompletableFuture.completedFuture(null);

    private final Set<CompletableFuture<Void>> unsettled = ConcurrentHashMap.newKeySet();

    /** Returns the writes that the calling thread has made, in any group. */
    static WriteSet ofThread() {
        WriteSet own = OF_THREAD.get();
        if (own == null) {
            own = new WriteSet();
            OF_THREAD.set(own);
        }
        return own;
    }

    /** Adds a write until its future completes. */
    void add(CompletableFuture<Void> settled) {
        unsettled.add(settled);
        settled.thenRun(() -> unsettled.remove(settled));
    }

    /** Returns a future that completes when the writes that were added so far have their outcomes. */
    CompletableFuture<Void> settled() {
        return unsettled.isEmpty() ? NONE : CompletableFuture.allOf(unsettled.toArray(CompletableFuture<?>[]::new));
    }
}
