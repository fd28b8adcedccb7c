package org.consort.ring;

import org.consort.spi.protocol.Block;

/**
 * The blocks that this member holds from one origin in one view. The blocks have no gaps, and are kept until all
 * members hold them. Their sequence numbers begin with 1 in each view.
 */
final class OriginLog {

    private static final int INITIAL_SLOTS = 64;

    private Block[] slots = new Block[INITIAL_SLOTS];
    private long released;
    private long held;
    private long heldBytes;

    /** Returns the sequence number of the last block that was released from this log. */
    long released() {
        return released;
    }

    /** Returns the sequence number of the last block that was appended to this log. */
    long held() {
        return held;
    }

    /** Returns the total size of the blocks that are held and not yet released, in bytes. */
    long heldBytes() {
        return heldBytes;
    }

    /** Appends the next block, and retains its slab. */
    void append(Block block) {
        if (held - released == slots.length) {
            grow();
        }
        block.slab().retain();
        held++;
        slots[slot(held)] = block;
        heldBytes += block.length();
    }

    /** The block of a sequence number that is held and not released. */
    Block at(long seq) {
        if (seq <= released || seq > held) {
            throw new IllegalStateException("block " + seq + " is not held: have " + released + " to " + held);
        }
        return slots[slot(seq)];
    }

    /** Releases the oldest block that is still held. */
    void releaseNext() {
        Block block = at(released + 1);
        forget(++released);
        heldBytes -= block.length();
        block.slab().release();
    }

    /** Replaces the blocks by copies on the heap, and releases the originals. */
    void moveToHeap() {
        for (long seq = released + 1; seq <= held; seq++) {
            Block original = at(seq);
            slots[slot(seq)] = Backlog.copyOf(original);
            original.slab().release();
        }
    }

    /** Releases all blocks. */
    void clear() {
        while (released < held) {
            releaseNext();
        }
    }

    @SuppressWarnings("NullAway") // An empty slot is never read, because at() checks the range.
    private void forget(long seq) {
        slots[slot(seq)] = null;
    }

    private int slot(long seq) {
        return (int) seq & (slots.length - 1);
    }

    private void grow() {
        Block[] larger = new Block[slots.length * 2];
        for (long seq = released + 1; seq <= held; seq++) {
            larger[(int) seq & (larger.length - 1)] = slots[slot(seq)];
        }
        slots = larger;
    }
}
