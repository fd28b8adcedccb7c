package org.consort.spi.memory;

/**
 * Bytes that a session has written.
 *
 * @param region the region's {@link RegionView#id}
 * @param offset the offset of the first byte
 * @param bytes must not be modified
 */
public record WrittenRange(long region, long offset, byte[] bytes) {

    @Override
    public boolean equals(Object other) {
        return other instanceof WrittenRange run
                && run.region == region
                && run.offset == offset
                && java.util.Arrays.equals(run.bytes, bytes);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(region * 31 + offset) * 31 + java.util.Arrays.hashCode(bytes);
    }

    /** A short description, without the bytes. */
    @Override
    public String toString() {
        return bytes.length + " bytes at " + offset;
    }
}
