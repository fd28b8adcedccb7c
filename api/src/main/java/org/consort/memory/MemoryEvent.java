package org.consort.memory;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The bytes that an entry has written within the watched range.
 *
 * @param offset the offset in the region
 * @param bytes the new bytes; read-only
 */
public record MemoryEvent(long offset, ByteBuffer bytes) {

    /** Returns the new bytes. Each call returns a new read-only, little-endian view. */
    @Override
    public ByteBuffer bytes() {
        return bytes.asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** A short description, without the bytes. */
    @Override
    public String toString() {
        return bytes.remaining() + " bytes at " + offset;
    }
}
