package org.consort.memory;

/**
 * Tells in constant time that a session has no buffered write to a page of 8 KiB, so that reads of that page can skip
 * the {@link StoreBuffer}. Like a Bloom filter, it may report a page that was not written, but never misses one.
 *
 * <p>The session's write sets are numbered. Each page is hashed to a bucket, which holds the number of the last set
 * that wrote to one of its pages. Sets leave the buffer in order, so no bucket ever has to be cleared.
 */
final class WrittenPages {

    private static final int PAGE_SHIFT = 13;
    private static final int BUCKET_BITS = 11;
    private static final long[] UNUSED = {};

    private long[] buckets = UNUSED;
    private boolean isEmpty = true;

    /** The number of the oldest write set that is still in the buffer. */
    private long oldest = 1;

    /** The number of the unreleased write set. */
    private long current = 1;

    /** Returns false if no buffered write touches the page of this offset. */
    boolean mayContain(long region, long offset) {
        return !isEmpty && buckets[bucket(region, offset >>> PAGE_SHIFT)] >= oldest;
    }

    /** Returns false if no buffered write touches a page of this range. */
    boolean mayOverlap(long region, long offset, int length) {
        for (long page = offset >> PAGE_SHIFT; page <= offset + length - 1 >> PAGE_SHIFT; page++) {
            if (mayContain(region, page << PAGE_SHIFT)) {
                return true;
            }
        }
        return false;
    }

    /** Records a write to the unreleased set. */
    void add(long region, long offset, int length) {
        if (isEmpty) {
            buckets = buckets.length == 0 ? new long[1 << BUCKET_BITS] : buckets;
            isEmpty = false;
        }
        long page = offset >>> PAGE_SHIFT;
        buckets[bucket(region, page)] = current;
        while (page < offset + length - 1 >> PAGE_SHIFT) {
            buckets[bucket(region, ++page)] = current;
        }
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
        isEmpty = true;
    }

    private static int bucket(long region, long page) {
        return (int) (((region << Integer.SIZE) + page) * 0x9e3779b97f4a7c15L >>> Long.SIZE - BUCKET_BITS);
    }
}
