package org.consort.memory;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replies that a session still waits for, oldest first. The amortized cost of a call does not depend on their
 * number. Used only on the session's thread.
 */
final class PendingReplies {

    private final Deque<CompletableFuture<?>> replies = new ArrayDeque<>();

    /** Completes after all replies that were added before the last call of {@link #all}. */
    private @Nullable CompletableFuture<?> earlier;

    private long addedSince;

    void add(CompletableFuture<?> reply) {
        removeCompleted();
        replies.addLast(reply);
        addedSince++;
    }

    /** Returns a future that completes after all replies that were added so far, or empty if all have completed. */
    Optional<CompletableFuture<?>> all() {
        removeCompleted();
        CompletableFuture<?> all = addedSince < replies.size() ? earlier : null;
        Iterator<CompletableFuture<?>> newest = replies.descendingIterator();
        for (; addedSince > 0 && newest.hasNext(); addedSince--) {
            // Derive the result from one of the model's own futures. Only such futures throw an exception if a callback
            // waits for them, which prevents a deadlock.
            all = all == null ? newest.next() : newest.next().runAfterBoth(all, () -> {});
        }
        earlier = all;
        addedSince = 0;
        return Optional.ofNullable(all);
    }

    /** Replies complete in log order, with rare exceptions, so only the oldest ones are checked. */
    private void removeCompleted() {
        while (!replies.isEmpty() && replies.getFirst().isDone()) {
            replies.removeFirst();
        }
    }
}
