package com.example.sequencer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The items of a view that a member has and has not delivered.
 *
 * @param after number of items of the view before the first of these
 * @param index the log's next index after the items before these
 */
record Holdings(long after, long index, List<Item> items) {

    /** Minimum size of an item. */
    private static final int ITEM_BYTES = 21;

    Holdings {
        items = List.copyOf(items);
    }

    /** Number of the last item. */
    long end() {
        return after + items.size();
    }

    long indexAfter() {
        return index + items.stream().mapToLong(Item::indexes).sum();
    }

    /**
     * Merges the holdings of several members. Each member has the first items of one sequence, so the longest holdings
     * contain all others. Items that one member has delivered, and does not report any more, are held by all.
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
        Frame frame = new Frame().putLong(after).putLong(index).putInt(items.size());
        items.forEach(item -> item.write(frame));
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return bytes.array();
    }

    static Holdings of(byte[] bytes) {
        ByteReader in = ByteReader.of(bytes);
        long after = in.getCounter();
        long index = in.getCounter();
        List<Item> items = new ArrayList<>();
        for (int left = in.count(bytes.length, ITEM_BYTES); left > 0; left--) {
            items.add(Item.read(in));
        }
        in.atEnd();
        return new Holdings(after, index, items);
    }
}
