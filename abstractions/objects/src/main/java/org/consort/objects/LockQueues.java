package org.consort.objects;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.consort.database.Key;

/**
 * Limits how many threads of this node wait for locks in the group, so that any number can wait without using up the
 * database's limit. The others wait here, in the order of their arrival.
 *
 * <p>A lock may always have one request. It may have another while it has fewer than this node has left. So a single
 * lock takes at most half of them, and leaves room for other locks (dynamic thresholds; Choudhury and Hahne 1998).
 * Thread-safe.
 */
final class LockQueues {

    /** The limit of a node in a group of up to eight members. */
    static final int NODE_REQUESTS = 1024;

    /** What all nodes have together: half of the database's limit. */
    private static final int GROUP_REQUESTS = 8192;

    private final IntSupplier members;
    private final ReentrantLock guard = new ReentrantLock();
    private final Map<Key, Waiters> byLock = new HashMap<>();
    private int requests;

    private record Waiters(Set<CompletableFuture<Void>> admitted, Set<CompletableFuture<Void>> queued) {}

    /** @param members returns the size of the group */
    LockQueues(IntSupplier members) {
        this.members = members;
    }

    /** Adds a waiter. Its future completes when it may ask the group. */
    void add(Key lock, CompletableFuture<Void> waiter) {
        guard.lock();
        try {
            Waiters waiters = byLock.computeIfAbsent(lock, key -> new Waiters(new HashSet<>(), new LinkedHashSet<>()));
            waiters.queued().add(waiter);
            admit(waiters);
        } finally {
            guard.unlock();
        }
    }

    /** Removes a waiter that has the lock, or has given up. */
    void remove(Key lock, CompletableFuture<Void> waiter) {
        guard.lock();
        try {
            Waiters waiters = byLock.get(lock);
            if (waiters == null) {
                return;
            }
            waiters.queued().remove(waiter);
            if (waiters.admitted().remove(waiter)) {
                requests--;
            }
            admit(waiters);
            if (waiters.admitted().isEmpty()) {
                byLock.remove(lock);
            }
        } finally {
            guard.unlock();
        }
    }

    private void admit(Waiters waiters) {
        int limit = Math.min(NODE_REQUESTS, GROUP_REQUESTS / members.getAsInt());
        Iterator<CompletableFuture<Void>> queued = waiters.queued().iterator();
        while (queued.hasNext() && waiters.admitted().size() < Math.max(1, limit - requests)) {
            CompletableFuture<Void> next = queued.next();
            waiters.admitted().add(next);
            requests++;
            queued.remove();
            next.complete(null);
        }
    }
}
