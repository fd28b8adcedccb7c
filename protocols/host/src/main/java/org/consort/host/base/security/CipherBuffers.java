package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.consort.spi.Slab;

/**
 * A pool of direct buffers for sealed outgoing frames. A buffer is reused when the transport has released it. Used only
 * on the channel's thread.
 */
final class CipherBuffers {

    private static final int MIN_BYTES = 4 << 10;
    /** Limit for the memory that is kept for reuse; the rest is left to the garbage collector. */
    private static final int IDLE_LIMIT_BYTES = 8 << 20;

    private static final int SIZES = Integer.SIZE;

    @SuppressWarnings({"unchecked", "rawtypes"})
    private final ArrayDeque<ByteBuffer>[] idle = new ArrayDeque[SIZES];

    private int idleBytes;

    CipherBuffers() {
        for (int i = 0; i < SIZES; i++) {
            idle[i] = new ArrayDeque<>();
        }
    }

    /** Returns the buffer size for the given length: the next power of two, but at least the minimum size. */
    static int roomFor(int length) {
        return length <= MIN_BYTES ? MIN_BYTES : Integer.highestOneBit(length - 1) << 1;
    }

    /** Returns a slab with room for the given number of bytes, and a reference count of one. */
    Slab acquire(int length) {
        int room = roomFor(length);
        ByteBuffer memory = idle[Integer.numberOfTrailingZeros(room)].poll();
        if (memory == null) {
            memory = ByteBuffer.allocateDirect(room);
        } else {
            idleBytes -= room;
        }
        return Slab.of(memory, this::recycle);
    }

    private void recycle(ByteBuffer memory) {
        if (idleBytes + memory.capacity() <= IDLE_LIMIT_BYTES) {
            idleBytes += memory.capacity();
            idle[Integer.numberOfTrailingZeros(memory.capacity())].push(memory);
        }
    }
}
