package org.consort.objects;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The threads of this node that wait for one object, in the order of their arrival. Only the threads at the front have
 * the turn and ask the group, so that any number can wait without using up a limit of the database. Not thread-safe.
 */
final class LocalQueue {

    /** How many readers have the turn together. With only one, each reader would wait for the round trip of another. */
    static final int SHARED_TURNS = 16;

    /** Each waiter's future, which completes when it has the turn, and whether it may share that turn. */
    private final Map<CompletableFuture<Void>, Boolean> waiters = new LinkedHashMap<>();

    void add(CompletableFuture<Void> turn, boolean isShared) {
        waiters.put(turn, isShared);
        giveTurns();
    }

    void remove(CompletableFuture<Void> turn) {
        waiters.remove(turn);
        giveTurns();
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    private void giveTurns() {
        int given = 0;
        for (Map.Entry<CompletableFuture<Void>, Boolean> waiter : waiters.entrySet()) {
            boolean isShared = waiter.getValue();
            if (isShared || given == 0) {
                waiter.getKey().complete(null);
            }
            if (!isShared || ++given == SHARED_TURNS) {
                return;
            }
        }
    }
}
