package org.consort.views;

import java.nio.ByteBuffer;
import org.consort.Delivery;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;

/** An immutable copy of a {@link Block} on the heap. A protocol can keep it without retaining or releasing anything. */
public final class BlockCopy {

    /** The size of the header that {@link #write} puts before the block's bytes. */
    static final int HEADER_BYTES = 21;

    private final int origin;
    private final long originSequence;
    private final Delivery level;
    private final int entries;
    private final byte[] bytes;

    private BlockCopy(int origin, long originSequence, Delivery level, int entries, byte[] bytes) {
        this.origin = origin;
        this.originSequence = originSequence;
        this.level = level;
        this.entries = entries;
        this.bytes = bytes;
    }

    /**
     * Reads what {@link #write} has written. Lengths are checked before memory is allocated.
     *
     * @throws org.consort.spi.MalformedException if the bytes are not a block
     */
    public static BlockCopy read(ByteReader in) {
        int origin = in.getOrdinal();
        long originSequence = in.getCounter();
        int level = in.getByte();
        in.check(level < Delivery.values().length, "a level out of range");
        int entries = in.getInt();
        in.check(entries > 0 && entries <= Block.LIMIT_ENTRIES, "entries out of range");
        return new BlockCopy(origin, originSequence, Delivery.values()[level], entries, in.getBytes(Block.LIMIT_BYTES));
    }

    /** Appends this block to a frame, and returns the frame. */
    public Frame write(Frame frame) {
        frame.putInt(origin).putLong(originSequence).putByte(level.ordinal()).putInt(entries);
        return frame.putInt(bytes.length).putCopy(ByteBuffer.wrap(bytes));
    }

    /** The ordinal of the member that submitted the block. */
    public int origin() {
        return origin;
    }

    /**
     * Returns the block's position among its origin's blocks in the current view, starting at 1. Use it to detect
     * duplicates and gaps.
     */
    public long originSequence() {
        return originSequence;
    }

    static BlockCopy of(Block block, long originSequence) {
        byte[] copy = new byte[block.length()];
        block.bytes().get(copy);
        return new BlockCopy(block.origin(), originSequence, block.level(), block.entries(), copy);
    }

    Block toBlock() {
        return new Block(origin, level, entries, Slab.of(ByteBuffer.wrap(bytes)), 0, bytes.length);
    }

    Delivery level() {
        return level;
    }

    /**
     * Returns the number of log indexes that the block occupies. It is 0 unless the block is atomic, because only
     * atomic blocks are entries of the log.
     */
    int indexes() {
        return level == Delivery.ATOMIC ? entries : 0;
    }

    int encodedBytes() {
        return HEADER_BYTES + bytes.length;
    }
}
