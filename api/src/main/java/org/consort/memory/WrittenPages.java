package org.consort.memory;

/**
 * Tells in constant time that a session has no buffered write near an offset, so that a read there can skip the
 * {@link StoreBuffer}. Like a Bloom filter, it may report a place that was not written, but never misses one.
 *
 * <p>The session's write sets are numbered. Each page of 8 KiB is hashed to a bucket, which holds the number of the
 * last set that wrote to one of its pages, and a bit for each written block of 128 bytes. Sets leave the buffer in
 * order, so a bucket with an older number is empty, and no bucket ever has to be cleared.
 */
final class WrittenPages {

    private static final int PAGE_SHIFT = 13;
    private static final int BLOCK_SHIFT = 7;
    private static final int BUCKET_BITS = 11;
    private static final long[] UNUSED = {};

    /** Two elements for each bucket: the number of the set, and the bits of the blocks. */
    private long[] buckets = UNUSED;

    // The lowest and the highest written offset in any region, rounded to lines. Checking them is faster than hashing.
    private long lowest = Long.MAX_VALUE;
    private long highest = -1;

    /** The number of the oldest write set that is still in the buffer. */
    private long oldest = 1;

    /** The number of the unreleased write set. */
    private long current = 1;

    /** Returns false if no buffered write touches the line of this offset. */
    boolean mayContain(long region, long offset) {
        return offset <= highest
                && offset >= lowest
                && (blocks(bucket(region, offset >>> PAGE_SHIFT)) >>> (offset >>> BLOCK_SHIFT) & 1) != 0;
    }

    /** Returns false if no buffered write touches a page of this range. */
    boolean mayOverlap(long region, long offset, int length) {
        for (long page = offset >> PAGE_SHIFT; highest >= 0 && page <= offset + length - 1 >> PAGE_SHIFT; page++) {
            if (blocks(bucket(region, page)) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Records a write to the unreleased set. The record covers the whole lines that the write touches. */
    void add(long region, long offset, int length) {
        if (buckets.length == 0) {
            buckets = new long[2 << BUCKET_BITS];
        }
        long last = offset + length - 1;
        lowest = Math.min(lowest, offset & -DirtyLines.LINE_BYTES);
        highest = Math.max(highest, last | DirtyLines.LINE_BYTES - 1);
        long page = offset >>> PAGE_SHIFT;
        // Shifts use only the low 6 bits of their distance, which are the number of the block within its page.
        long fromFirst = -1L << (offset >>> BLOCK_SHIFT);
        while (page < last >> PAGE_SHIFT) {
            mark(bucket(region, page++), fromFirst);
            fromFirst = -1L;
        }
        mark(bucket(region, page), fromFirst & -1L >>> ~(last >>> BLOCK_SHIFT));
    }

    private void mark(int bucket, long written) {
        buckets[bucket + 1] = blocks(bucket) | written;
        buckets[bucket] = current;
    }

    private long blocks(int bucket) {
        return buckets[bucket] >= oldest ? buckets[bucket + 1] : 0;
    }

    /** Records that the unreleased set was released. Later writes belong to the next set. */
    void released() {
        current++;
    }

    /** Forgets the oldest released set. */
    void removeOldest() {
        oldest++;
    }

    /** Forgets all writes. */
    void clear() {
        oldest = ++current;
        lowest = Long.MAX_VALUE;
        highest = -1;
    }

    private static int bucket(long region, long page) {
        return 2 * (int) (((region << Integer.SIZE) + page) * 0x9e3779b97f4a7c15L >>> Long.SIZE - BUCKET_BITS);
    }
}
