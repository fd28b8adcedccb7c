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

    /** Begins a new view: the remaining blocks get new numbers. */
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

    /** Sends all blocks again. */
    void resend() {
        sent = delivered;
    }

    /** The oldest block was delivered. */
    void delivered() {
        Block block = blocks.remove();
        bytes -= block.length();
        delivered++;
        block.slab().release();
    }

    /** Returns all blocks and forgets them. The caller has to release the slab of each. */
    List<Block> handOver() {
        List<Block> rest = List.copyOf(blocks);
        blocks.clear();
        bytes = 0;
        return rest;
    }
}
