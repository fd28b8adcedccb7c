package org.consort.aeron;

import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.consort.spi.Slab;

/**
 * A pool of memory for received frames. A buffer is reused when its last holder has released it, which may be on
 * another thread.
 */
final class ReceiveBuffers {

    private static final int KEPT = 32;

    private final int defaultBytes;
    private final LongAdder taken;
    private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    ReceiveBuffers(int defaultBytes, LongAdder taken) {
        this.defaultBytes = defaultBytes;
        this.taken = taken;
    }

    int defaultBytes() {
        return defaultBytes;
    }

    /** Returns a slab of this size with one reference, which belongs to the caller. */
    Slab acquire(int bytes) {
        ByteBuffer again = bytes == defaultBytes ? free.poll() : null;
        if (again != null) {
            count.decrementAndGet();
            return Slab.of(again, this::recycle);
        }
        taken.increment();
        return bytes == defaultBytes
                ? Slab.of(ByteBuffer.allocateDirect(bytes), this::recycle)
                : Slab.of(ByteBuffer.allocateDirect(bytes));
    }

    private void recycle(ByteBuffer bytes) {
        if (count.incrementAndGet() <= KEPT) {
            free.add(bytes);
        } else {
            count.decrementAndGet();
        }
    }
}
