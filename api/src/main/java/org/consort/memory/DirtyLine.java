package org.consort.memory;

/** A 64-byte line of buffered writes, with a bit mask that records which of the bytes were written. */
final class DirtyLine {

    static final int BYTES = 64;

    /** The overhead of each run of consecutive written bytes in a log entry, in bytes. */
    static final int RUN_BYTES = 12;

    private final byte[] bytes = new byte[BYTES];
    private long written;

    /**
     * Copies {@code count} bytes from index {@code from} of the source to index {@code at} of this line, and marks them
     * as written. The count must be at least 1.
     */
    void put(int at, byte[] source, int from, int count) {
        System.arraycopy(source, from, bytes, at, count);
        written |= -1L >>> BYTES - count << at;
    }

    /** Returns the backing array, including the bytes that were not written. The caller must not modify it. */
    byte[] bytes() {
        return bytes;
    }

    byte get(int at) {
        return bytes[at];
    }

    boolean has(int at) {
        return (written >>> at & 1) != 0;
    }

    /** Returns the index of the first written byte at or after {@code from}, or 64 if there is none. */
    int next(int from) {
        return from >= BYTES ? BYTES : Math.min(BYTES, from + Long.numberOfTrailingZeros(written >>> from));
    }

    /** Returns the index of the first unwritten byte at or after {@code from}, or 64 if there is none. */
    int end(int from) {
        return Math.min(BYTES, from + Long.numberOfTrailingZeros(~(written >>> from)));
    }

    /** Returns the number of bytes that this line's writes occupy in a log entry. */
    int cost() {
        return Long.bitCount(written) + RUN_BYTES * Long.bitCount(written & ~(written << 1));
    }
}
