package org.consort.objects;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Some asynchronous writes that have no outcome yet, such as those of one thread. Both methods take constant time.
 * Thread-safe.
 */
final class UnfinishedWrites {

    private static final ThreadLocal<UnfinishedWrites> OF_THREAD = ThreadLocal.withInitial(UnfinishedWrites::new);

    /**
     * The writes between two calls of {@link #settled}.
     *
     * @param count the number of those without an outcome, plus one while further writes can be added
     */
    private record Generation(AtomicInteger count, CompletableFuture<Void> done) {
        Generation() {
            this(new AtomicInteger(1), new CompletableFuture<>());
        }

        void countDown() {
            if (count.decrementAndGet() == 0) {
                done.complete(null);
            }
        }
    }

    /** Guards the fields below. */
    private final Lock lock = new ReentrantLock();

    private Generation open = new Generation();
    private CompletableFuture<Void> earlier = CompletableFuture.completedFuture(null);

    /** Returns the writes that the calling thread has made, in any group. */
    static UnfinishedWrites ofThread() {
        return OF_THREAD.get();
    }

    /** Adds a write until its future completes. */
    void add(CompletableFuture<Void> settled) {
        lock.lock();
        try {
            open.count().incrementAndGet();
            settled.thenRun(open::countDown);
        } finally {
            lock.unlock();
        }
    }

    /** Returns a future that completes when the writes that were added so far have their outcomes. */
    CompletableFuture<Void> settled() {
        lock.lock();
        try {
            if (open.count().get() > 1) {
                earlier = CompletableFuture.allOf(earlier, open.done());
                open.countDown();
                open = new Generation();
            }
            return earlier;
        } finally {
            lock.unlock();
        }
    }
}
