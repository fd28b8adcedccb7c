package org.consort.tcp;

import io.netty.buffer.PooledByteBufAllocator;

/**
 * The buffer pool of a transport. Each transport has its own, so that no memory remains allocated after it has closed.
 */
final class TransportAllocator {

    private static final int PAGE_BYTES = 8192;
    /** Makes the allocator's memory chunks 4 MiB large (pages of 8192 bytes, shifted left by 9). */
    private static final int MAX_ORDER = 9;

    private TransportAllocator() {}

    /**
     * Creates a pool.
     *
     * @param heap true if the pool also provides heap buffers, with which the JVM's TLS implementation is faster
     */
    static PooledByteBufAllocator pool(int arenas, boolean heap) {
        return new PooledByteBufAllocator(
                true,
                heap ? arenas : 0,
                arenas,
                PAGE_BYTES,
                MAX_ORDER,
                PooledByteBufAllocator.defaultSmallCacheSize(),
                PooledByteBufAllocator.defaultNormalCacheSize(),
                false);
    }
}
