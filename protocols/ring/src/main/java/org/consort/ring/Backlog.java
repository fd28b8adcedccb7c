package org.consort.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;

/**
 * Retains the blocks that this member has delivered in one ring and that a bypassed member has not confirmed yet, so
 * that the bypassed member can catch up later. The blocks are copied to the heap, because the originals are in pooled
 * buffers of the host and the transport, which must not be held for long.
 */
final class Backlog {

    /** The approximate heap overhead of one entry. */
    static final int ENTRY_BYTES = 200;

    /** The confirmed block number of a member that needs nothing from this backlog. */
    private static final long EVERYTHING = Long.MAX_VALUE;

    /** The frame size at which no more blocks are added to a frame. */
    private static final int FRAME_BYTES = 1 << 17;

    /** @param end the cumulative size of all backlog entries of this ring, up to and including this entry */
    private record Entry(int origin, long seq, Block block, long end) {}

    private final BacklogLimit limit;

    /**
     * By rank, the last block number that a bypassed member has confirmed as delivered. It is {@code EVERYTHING} for
     * all other members.
     */
    private final long[] confirmed;

    private final List<Entry> entries = new ArrayList<>();

    /** The number of the block just before the first retained entry. */
    private long base;

    private long baseBytes;
    private long last;
    private long lastBytes;
    private long countedBytes;

    /** The smallest block number that all members have confirmed. Only later blocks have to be retained. */
    private long needed = EVERYTHING;

    Backlog(RingTopology ring, BacklogLimit limit) {
        this.limit = limit;
        confirmed = new long[ring.size()];
        for (int rank = 0; rank < confirmed.length; rank++) {
            confirmed[rank] = ring.isBypassed(rank) && rank != ring.self() ? 0 : EVERYTHING;
            needed = Math.min(needed, confirmed[rank]);
        }
    }

    /** Returns a copy of the block in a new heap slab. */
    static Block copyOf(Block block) {
        return new Block(block.origin(), block.level(), block.entries(), Slab.copyOf(block.bytes()), 0, block.length());
    }

    /**
     * Records the next block that this member delivers, and keeps a copy if a bypassed member still needs the block.
     */
    void add(int origin, long seq, Block block) {
        if (++last <= needed) {
            base = last;
            return;
        }
        lastBytes += block.length() + ENTRY_BYTES;
        entries.add(new Entry(origin, seq, copyOf(block), lastBytes));
        count();
    }

    /**
     * Records that a member has delivered all blocks up to this number, and discards the blocks that no member needs
     * any more.
     */
    void confirm(int rank, long number) {
        confirmed[rank] = Math.max(confirmed[rank], number);
        needed = EVERYTHING;
        for (long each : confirmed) {
            needed = Math.min(needed, each);
        }
        long upTo = Math.min(needed, last);
        if (upTo > base) {
            baseBytes = entry(upTo).end();
            entries.subList(0, (int) (upTo - base)).clear();
            base = upTo;
            count();
        }
    }

    /**
     * Records that a member needs no more blocks from this backlog, because it is in a later ring or is no longer in
     * the view.
     */
    void forget(int rank) {
        confirm(rank, EVERYTHING);
    }

    /** Drops all blocks. */
    void clear() {
        Arrays.fill(confirmed, EVERYTHING);
        forget(0);
    }

    /** The size of the blocks that a member has not confirmed. */
    long lagBytes(int rank) {
        long number = Math.min(confirmed[rank], last);
        return lastBytes - (number <= base ? baseBytes : entry(number).end());
    }

    /**
     * Returns true if the backlog still contains all blocks that this member has delivered from the number
     * {@code first} on.
     */
    boolean has(long first) {
        return first > base;
    }

    /**
     * Appends the body of a {@link DataFrame} with the blocks from the number {@code first} on. The body has no blocks
     * if none have been delivered yet.
     *
     * @param receiver the rank of the requesting member. Its own blocks are omitted, because it already has them
     */
    void write(Frame frame, long first, int receiver, long everywhere) {
        long end = first - 1;
        for (int bytes = 0; end < last && bytes < FRAME_BYTES; ) {
            bytes += entry(++end).block().length() + DataFrame.BLOCK_HEADER_BYTES;
        }
        frame.putLong(end).putLong(Math.min(end, everywhere)).putLong(first);
        frame.putInt((int) (end - first + 1));
        for (long number = first; number <= end; number++) {
            frame.putByte(entry(number).origin()).putInt(1);
        }
        int countAt = frame.fieldPosition();
        frame.putInt(0);
        int blocks = 0;
        for (long number = first; number <= end; number++) {
            Entry entry = entry(number);
            if (entry.origin() != receiver) {
                DataFrame.writeBlock(frame, entry.origin(), entry.seq(), entry.block());
                blocks++;
            }
        }
        frame.setInt(countAt, blocks);
    }

    private Entry entry(long number) {
        return entries.get((int) (number - base - 1));
    }

    private void count() {
        limit.changed(lastBytes - baseBytes - countedBytes);
        countedBytes = lastBytes - baseBytes;
    }
}
