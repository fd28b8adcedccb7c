package org.consort.spi.replication;

import java.nio.ByteBuffer;

/**
 * A change of a service's state.
 *
 * @param whole true if the bytes are the whole new state, false if they are the difference from the previous state; an
 *     empty difference means that nothing has changed
 * @param bytes the bytes that the object wrote
 */
public record StateChange(boolean whole, ByteBuffer bytes) {

    /** The change that leaves the service's state as it is. */
    public static final StateChange NONE =
            new StateChange(false, ByteBuffer.allocate(0).asReadOnlyBuffer());

    /** Maximum size of a change, in bytes. */
    public static final int MAX_BYTES = 16 << 20;

    /** The bytes. Each call returns a buffer with its own position. */
    @Override
    public ByteBuffer bytes() {
        return bytes.asReadOnlyBuffer();
    }
}
