package org.consort.memory;

/** 64 bytes, and a bit for each that says whether it was written. */
final class DirtyLine {

    static final int BYTES = 64;

    /** The overhead of a run in an entry, in bytes. */
    static final int RUN_BYTES = 12;

    private final byte[] bytes = new byte[BYTES];
    private long written;

    /** Writes {@code count} bytes, at least one, from this position of the source. */
    void put(int at, byte[] source, int from, int count) {
        System.arraycopy(source, from, bytes, at, count);
        written |= -1L >>> BYTES - count << at;
    }

    /** All bytes. Must not be modified. */
    byte[] bytes() {
        return bytes;
    }

    byte get(int at) {
        return bytes[at];
    }

    boolean has(int at) {
        return (written >>> at & 1) != 0;
    }

    /** The first byte from this on that was written; 64 if there is none. */
    int next(int from) {
        return from >= BYTES ? BYTES : Math.min(BYTES, from + Long.numberOfTrailingZeros(written >>> from));
    }

    /** The first byte from this on that was not written; 64 if there is none. */
    int end(int from) {
        return Math.min(BYTES, from + Long.numberOfTrailingZeros(~(written >>> from)));
    }

    /** The bytes that it takes in an entry. */
    int cost() {
        return Long.bitCount(written) + RUN_BYTES * Long.bitCount(written & ~(written << 1));
    }
}
