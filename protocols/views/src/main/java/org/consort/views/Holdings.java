package org.consort.views;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The blocks of a view that a member has and has not delivered.
 *
 * @param after number of blocks of the view before the first of these
 * @param index the log's next index after the blocks before these
 */
record Holdings(long after, long index, List<BlockCopy> blocks) {

    Holdings {
        blocks = List.copyOf(blocks);
    }

    /** Number of the last block. */
    long end() {
        return after + blocks.size();
    }

    long indexAfter() {
        return index + blocks.stream().mapToLong(BlockCopy::indexes).sum();
    }

    /**
     * Merges the holdings of several members. Each member has the first blocks of one sequence, so the longest holdings
     * contain all others. Blocks that one member has delivered, and does not report any more, are held by all.
     */
    static Holdings longest(List<Holdings> all) {
        Holdings best = all.get(0);
        for (Holdings each : all) {
            if (each.end() > best.end()) {
                best = each;
            }
        }
        return best;
    }

    byte[] toBytes() {
        Frame frame = new Frame().putLong(after).putLong(index).putInt(blocks.size());
        blocks.forEach(block -> block.write(frame));
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return bytes.array();
    }

    static Holdings of(byte[] bytes) {
        ByteReader in = ByteReader.of(bytes);
        long after = in.getCounter();
        long index = in.getCounter();
        List<BlockCopy> blocks = new ArrayList<>();
        for (int left = in.count(bytes.length, BlockCopy.HEADER_BYTES); left > 0; left--) {
            blocks.add(BlockCopy.read(in));
        }
        in.atEnd();
        return new Holdings(after, index, blocks);
    }
}
