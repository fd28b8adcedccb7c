package org.consort.host.calls;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** First-in, first-out queues of waiting threads, by key. A queue exists while a thread is in it. Thread-safe. */
final class WaitQueues {

    private final Map<String, Set<Place>> queues = new ConcurrentHashMap<>();

    /** A thread's place in a queue. */
    final class Place {
        private final String key;
        private final CompletableFuture<Void> first = new CompletableFuture<>();

        private Place(String key) {
            this.key = key;
        }

        boolean isFor(String other) {
            return key.equals(other);
        }

        /** Returns the future that completes when all earlier threads have left the queue. */
        CompletableFuture<Void> first() {
            return first;
        }

        void leave() {
            change(key, queue -> queue.remove(this));
        }
    }

    /** Appends a place to the queue for a key. The caller must leave it. */
    Place enter(String key) {
        Place place = new Place(key);
        change(key, queue -> queue.add(place));
        return place;
    }

    private void change(String key, Consumer<Set<Place>> change) {
        queues.compute(key, (same, old) -> {
            Set<Place> queue = old == null ? new LinkedHashSet<>() : old;
            change.accept(queue);
            if (queue.isEmpty()) {
                return null;
            }
            queue.iterator().next().first.complete(null);
            return queue;
        });
    }
}
