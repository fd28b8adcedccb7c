package org.consort.views;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The blocks of a view that a member holds but has not delivered.
 *
 * @param after the number of the view's blocks that precede the first of these blocks
 * @param index the log index at which the first of these blocks begins
 */
record Holdings(long after, long index, List<BlockCopy> blocks) {

    Holdings {
        blocks = List.copyOf(blocks);
    }

    /** Returns the number that the last of these blocks has within the view. */
    long end() {
        return after + blocks.size();
    }

    long indexAfter() {
        return index + blocks.stream().mapToLong(BlockCopy::indexes).sum();
    }

    /**
     * Merges the holdings of several members by choosing the longest. Each member holds a prefix of the same sequence,
     * so the longest holdings contain all others. Blocks that one member has delivered, and no longer reports, are held
     * by all members.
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
