package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * A pool that lends direct slabs of one size, and limits how many are on loan. A loan stops counting when it is
 * settled, and its slab returns to the pool when the last holder releases it. Thread-safe.
 */
public final class SlabPool {

    public static final int SLAB_BYTES = Block.LIMIT_BYTES;

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<ByteBuffer> idle = new ArrayDeque<>();
    private final int limit;
    private int lent;

    public SlabPool(long limitBytes) {
        limit = (int) Math.max(4, limitBytes / SLAB_BYTES);
    }

    /** Lends a slab with a reference count of one. Returns null if the limit is reached. */
    @Nullable
    public Loan lend() {
        lock.lock();
        try {
            if (lent == limit) {
                return null;
            }
            ByteBuffer memory = idle.poll();
            Loan loan = new Loan(memory != null ? memory : ByteBuffer.allocateDirect(SLAB_BYTES));
            lent++;
            return loan;
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many more slabs the pool can lend before it reaches its limit. */
    int free() {
        return limit - (int) (lentBytes() / SLAB_BYTES);
    }

    /** Returns the total size of the lent slabs that still count towards the pool's limit. */
    long lentBytes() {
        lock.lock();
        try {
            return (long) lent * SLAB_BYTES;
        } finally {
            lock.unlock();
        }
    }

    /** A slab (a reference-counted buffer) that the pool has lent out. */
    public final class Loan {
        public final Slab slab;
        private boolean counts = true;

        private Loan(ByteBuffer memory) {
            this.slab = Slab.of(memory, this::recycle);
        }

        /**
         * Stops counting the slab towards the limit, even if it is still referenced. Its remaining holders have to
         * bound the memory that they keep.
         */
        void settle() {
            lock.lock();
            try {
                lent -= counts ? 1 : 0;
                counts = false;
            } finally {
                lock.unlock();
            }
        }

        private void recycle(ByteBuffer memory) {
            lock.lock();
            try {
                settle();
                // Settled slabs can make the pool allocate more slabs than its limit. The surplus is left to the
                // garbage collector.
                if (idle.size() < limit) {
                    idle.push(memory);
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
