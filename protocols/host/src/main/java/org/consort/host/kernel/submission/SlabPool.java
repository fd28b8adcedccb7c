package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Lends slabs of one size, and limits how many are lent and not settled. A slab comes back when its last holder
 * releases it. Thread-safe.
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

    /** A slab, held once; none if all are lent. */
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

    /** How many more slabs it would lend. */
    int free() {
        return limit - (int) (lentBytes() / SLAB_BYTES);
    }

    /** How many bytes are lent and not settled. */
    long lentBytes() {
        lock.lock();
        try {
            return (long) lent * SLAB_BYTES;
        } finally {
            lock.unlock();
        }
    }

    /** One slab that was lent. */
    public final class Loan {
        public final Slab slab;
        private boolean counts = true;

        private Loan(ByteBuffer memory) {
            this.slab = Slab.of(memory, this::recycle);
        }

        /**
         * The slab no longer counts towards the limit, even if somebody still holds it: its holders have to limit what
         * they keep.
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
                // More slabs than the limit were needed while somebody held many; the garbage collector takes the
                // surplus.
                if (idle.size() < limit) {
                    idle.push(memory);
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
