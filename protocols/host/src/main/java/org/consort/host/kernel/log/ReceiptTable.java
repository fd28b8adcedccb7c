package org.consort.host.kernel.log;

import java.util.Arrays;
import java.util.Optional;
import org.consort.host.base.wire.Original;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A hash table from 128-bit hashes to receipts and checksums, in insertion order. It consists of flat arrays, so that a
 * snapshot is cheap. Nothing is ever removed.
 */
final class ReceiptTable {

    private static final int ROW = 5;
    private static final int FIRST_ROWS = 64;

    private long[] rows = new long[ROW * FIRST_ROWS];
    private int[] slots = new int[2 * FIRST_ROWS];
    private int size;

    int size() {
        return size;
    }

    Optional<Original> find(long high, long low) {
        int at = ROW * (slots[slot(high, low)] - 1);
        return at < 0 ? Optional.empty() : Optional.of(new Original(rows[at + 2], rows[at + 3], rows[at + 4]));
    }

    /** Adds a message whose hash is not in the table yet. */
    void add(long high, long low, Original message) {
        if (ROW * size == rows.length) {
            grow();
        }
        int at = ROW * size;
        rows[at] = high;
        rows[at + 1] = low;
        rows[at + 2] = message.epoch();
        rows[at + 3] = message.index();
        rows[at + 4] = message.checksum();
        slots[slot(high, low)] = ++size;
    }

    private void grow() {
        rows = Arrays.copyOf(rows, 2 * rows.length);
        slots = new int[2 * slots.length];
        for (int row = 0; row < size; row++) {
            slots[slot(rows[ROW * row], rows[ROW * row + 1])] = row + 1;
        }
    }

    /**
     * Returns the slot that holds the given hash, or the free slot where it would be inserted. There is always a free
     * slot, because there are twice as many slots as rows.
     */
    private int slot(long high, long low) {
        int slot = (int) high & slots.length - 1;
        while (slots[slot] != 0 && !isAt(slots[slot] - 1, high, low)) {
            slot = slot + 1 & slots.length - 1;
        }
        return slot;
    }

    private boolean isAt(int row, long high, long low) {
        return rows[ROW * row] == high && rows[ROW * row + 1] == low;
    }

    void write(ByteWriter out, boolean hasChecksums) {
        out.putInt(size);
        for (int i = 0; i < ROW * size; i++) {
            if (hasChecksums || i % ROW < ROW - 1) {
                out.putLong(rows[i]);
            }
        }
    }

    static ReceiptTable read(ByteReader in, int most, boolean hasChecksums) {
        ReceiptTable table = new ReceiptTable();
        int count = in.count(most, (hasChecksums ? ROW : ROW - 1) * Long.BYTES);
        for (int i = 0; i < count; i++) {
            table.add(in.getLong(), in.getLong(), Original.read(in, hasChecksums));
        }
        return table;
    }
}
