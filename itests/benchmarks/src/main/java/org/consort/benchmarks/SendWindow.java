package org.consort.benchmarks;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many of a sender's messages are outstanding. A single thread sends, and only one thread at a time reports
 * deliveries.
 */
final class SendWindow {

    private static final long MAX_PARK_NANOS = 100_000_000;

    private final int size;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong delivered = new AtomicLong();
    private volatile @Nullable Thread waiting;

    SendWindow(int size) {
        this.size = size;
    }

    /**
     * Waits until another message may be sent. Returns false if the window is still full after a short timeout, in
     * which case the caller tries again.
     */
    boolean hasRoom() {
        if (isOpen()) {
            return true;
        }
        waiting = Thread.currentThread();
        if (!isOpen()) {
            LockSupport.parkNanos(MAX_PARK_NANOS);
        }
        waiting = null;
        return isOpen();
    }

    /** Sets the number of sent messages. */
    void sent(long count) {
        sent.set(count);
    }

    /**
     * Sets the number of delivered messages. The sender is woken when half of the window is free, so that it sends many
     * at a time.
     */
    void delivered(long count) {
        delivered.set(count);
        Thread sender = waiting;
        if (sender != null && sent.get() - count <= size / 2) {
            waiting = null;
            LockSupport.unpark(sender);
        }
    }

    long sent() {
        return sent.get();
    }

    long delivered() {
        return delivered.get();
    }

    private boolean isOpen() {
        return sent.get() - delivered.get() < size;
    }
}
