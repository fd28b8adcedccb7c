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
 * Limits how many threads of this node have lock requests waiting in the group, so that any number of threads can wait
 * without using up the database's limit. Further threads queue in this object, in the order of their arrival.
 *
 * <p>Each lock may always have one request. It may have another request as long as it has fewer requests than remain in
 * this node's allowance. A single lock therefore takes at most half of the allowance, and leaves room for other locks
 * (dynamic thresholds; Choudhury and Hahne 1998). Thread-safe.
 */
final class LockQueues {

    /** The maximum number of waiting lock requests of one node, in a group of up to eight members. */
    static final int NODE_REQUESTS = 1024;

    /** The maximum number of waiting lock requests of all nodes together, which is half of the database's limit. */
    private static final int GROUP_REQUESTS = 8192;

    private final IntSupplier members;
    private final ReentrantLock guard = new ReentrantLock();
    private final Map<Key, Waiters> byLock = new HashMap<>();
    private int requests;

    private record Waiters(Set<CompletableFuture<Void>> admitted, Set<CompletableFuture<Void>> queued) {}

    /**
     * Creates empty queues.
     *
     * @param members returns the number of members in the group
     */
    LockQueues(IntSupplier members) {
        this.members = members;
    }

    /** Adds a waiter. Its future completes when the waiter may send its lock request to the group. */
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

    /** Removes a waiter that has acquired the lock or has stopped waiting. */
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
