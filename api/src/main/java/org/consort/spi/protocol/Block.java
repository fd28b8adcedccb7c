package org.consort.spi.protocol;

import java.nio.ByteBuffer;
import org.consort.Delivery;
import org.consort.spi.Slab;

/**
 * The unit that protocols order: a batch of consecutive entries that one member has submitted with the same delivery
 * level. Only the host interprets the bytes.
 *
 * @param origin ordinal of the member that submitted it
 * @param level the delivery guarantee
 * @param entries number of log entries in the block, at least 1
 * @param slab the memory that contains the bytes; borrowed unless the documentation of a method states otherwise
 * @param offset offset of the bytes in the slab
 * @param length number of bytes, at most {@link #LIMIT_BYTES}
 */
public record Block(int origin, Delivery level, int entries, Slab slab, int offset, int length) {

    /** Maximum size of a block, in bytes. The host splits larger messages into several blocks. */
    public static final int LIMIT_BYTES = 1 << 18;

    /** Maximum number of entries in a block: each takes at least one byte. */
    public static final int LIMIT_ENTRIES = LIMIT_BYTES;

    /** A view of the bytes, valid while the slab is held. */
    public ByteBuffer bytes() {
        return slab.slice(offset, length);
    }

    /** Returns an equal block with a slab of its own, on the heap. */
    public Block copy() {
        return new Block(origin, level, entries, Slab.copyOf(bytes()), 0, length);
    }
}
