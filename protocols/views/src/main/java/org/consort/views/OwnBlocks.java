package org.consort.views;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;
import org.consort.spi.protocol.Block;

/** The blocks that this member has submitted and that were not delivered yet. Retains the slab of each block once. */
final class OwnBlocks {

    private final ArrayDeque<Block> blocks = new ArrayDeque<>();
    private long bytes;
    private long delivered;
    private long sent;

    void add(Block block) {
        block.slab().retain();
        blocks.add(block);
        bytes += block.length();
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    boolean hasUnsent() {
        return sent < delivered + blocks.size() && !blocks.isEmpty();
    }

    int size() {
        return blocks.size();
    }

    /** Restarts the sequence numbers for a new view, so that the remaining blocks are renumbered and sent again. */
    void renumber() {
        delivered = 0;
        sent = 0;
    }

    /** Sends the blocks that were not sent yet, until one is refused. */
    void send(Predicate<BlockCopy> sender) {
        long number = delivered;
        for (Block block : blocks) {
            number++;
            if (number > sent) {
                if (!sender.test(BlockCopy.of(block, number))) {
                    return;
                }
                sent = number;
            }
        }
    }

    /** Marks all undelivered blocks as unsent, so that they are sent again. */
    void resend() {
        sent = delivered;
    }

    /** Removes and releases the oldest block, which has been delivered. */
    void delivered() {
        Block block = blocks.remove();
        bytes -= block.length();
        delivered++;
        block.slab().release();
    }

    /** Removes and returns all blocks. The caller has to release the slab of each block. */
    List<Block> handOver() {
        List<Block> rest = List.copyOf(blocks);
        blocks.clear();
        bytes = 0;
        return rest;
    }
}
