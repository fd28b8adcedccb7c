package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import org.consort.host.base.wire.Entries;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;

/**
 * Splits a message into fragments. Heartbeats and small writes wait behind a block at each hop, so on a slow link, even
 * a message that would fit into one block is split.
 */
final class Fragmenter {

    /** A payload above this size gets its own slabs, and is always sent in fragments. */
    static final int WHOLE_LIMIT_BYTES = Block.LIMIT_BYTES / 2;

    /** The header bytes that each fragment adds to its part of the payload. */
    static final int OVERHEAD_BYTES = Entries.HEADER + Entries.FRAGMENT_HEADER;

    private static final int MIN_BYTES = 16 << 10;
    private static final int MAX_BYTES = Block.LIMIT_BYTES / 4;

    /** A payload up to this size is never split, however slow the links are. */
    static final int NEVER_CUT_BYTES = 2 * MIN_BYTES;

    private Fragmenter() {}

    /** Returns how many payload bytes go into each fragment, for the block size that the protocol currently wants. */
    static int partBytes(int blockBytes) {
        return (int) Math.max(MIN_BYTES, Math.min(MAX_BYTES, 2L * blockBytes));
    }

    static int count(ByteBuffer payload, int partBytes) {
        return (payload.remaining() + partBytes - 1) / partBytes;
    }

    /** Copies the payload into slabs of one fragment each. Only the sequence numbers remain to be filled in. */
    static Slab[] cut(int target, ByteBuffer payload, int partBytes) {
        Slab[] slabs = new Slab[count(payload, partBytes)];
        for (int i = 0; i < slabs.length; i++) {
            int offset = i * partBytes;
            int part = Math.min(partBytes, payload.remaining() - offset);
            slabs[i] = Slab.of(ByteBuffer.allocate(OVERHEAD_BYTES + part));
            write(slabs[i].bytes(), 0, target, payload, offset, part);
        }
        return slabs;
    }

    /** Writes the entry of one fragment, without its sequence number. */
    static void write(ByteBuffer bytes, int at, int target, ByteBuffer payload, int offset, int part) {
        Entries.length(bytes, at, Entries.FRAGMENT_HEADER + part);
        Entries.address(bytes, at, Entries.FRAGMENT, target);
        bytes.putInt(at + Entries.HEADER, payload.remaining());
        bytes.putInt(at + Entries.HEADER + 4, offset);
        bytes.put(at + OVERHEAD_BYTES, payload, payload.position() + offset, part);
    }
}
