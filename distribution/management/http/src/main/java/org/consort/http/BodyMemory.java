package org.consort.http;

import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Accounts for the memory that one request or response body takes from a shared pool. A small body takes nothing from
 * the pool, so it is never refused. The connection limit bounds the total size of small bodies. Thread-safe.
 */
final class BodyMemory {

    static final int FREE_BYTES = 32 << 10;

    private final ReentrantLock lock = new ReentrantLock();
    private final Semaphore pool;
    private int freeBytes = FREE_BYTES;
    private int heldBytes;
    private boolean released;

    BodyMemory(Semaphore pool) {
        this.pool = pool;
    }

    /**
     * Reserves more memory. Returns false if the pool has too little left, or if {@link #release} was already called.
     */
    boolean hold(int bytes) {
        lock.lock();
        try {
            int free = Math.min(bytes, freeBytes);
            if (released || !pool.tryAcquire(bytes - free)) {
                return false;
            }
            freeBytes -= free;
            heldBytes += bytes - free;
            return true;
        } finally {
            lock.unlock();
        }
    }

    void release() {
        lock.lock();
        try {
            released = true;
            pool.release(heldBytes);
            heldBytes = 0;
        } finally {
            lock.unlock();
        }
    }
}
