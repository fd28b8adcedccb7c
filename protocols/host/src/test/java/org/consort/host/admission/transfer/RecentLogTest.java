package org.consort.host.admission.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.consort.Delivery;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;

class RecentLogTest {

    private static final int LIMIT_BYTES = 1 << 16;

    private final RecentLog log = new RecentLog(() -> LIMIT_BYTES);
    private long last;

    @Test
    void log_can_be_read_from_each_position_it_contains_but_not_with_a_wrong_digest() {
        append(100, 300);

        for (long index = 0; index <= 100; index++) {
            assertTrue(log.contains(index, -index));
            assertFalse(log.contains(index, -index + 1));
            assertEquals(range(index + 1, 100), blocks(log.after(index, -index)));
        }
        assertFalse(log.contains(101, -101));
    }

    @Test
    void oldest_records_are_evicted_when_the_size_limit_is_reached() {
        append(1000, 300);

        long first = log.firstIndex();
        assertTrue(log.heldBytes() <= LIMIT_BYTES && first > 0 && first < 900, "from " + first);
        assertFalse(log.contains(first - 1, 1 - first));
        assertEquals(range(first + 1, 1000), blocks(log.after(first, -first)));
    }

    @Test
    void block_larger_than_the_limit_discards_all_earlier_records_instead_of_leaving_a_gap() {
        append(3, 300);
        append(1, LIMIT_BYTES);
        append(3, 300);

        assertFalse(log.contains(3, -3));
        assertEquals(range(5, 7), blocks(log.after(4, -4)));
    }

    @Test
    void trim_keeps_the_records_after_the_index_and_releases_earlier_records() {
        append(100, 300);

        log.trim(60);
        assertTrue(log.firstIndex() > 0 && log.contains(60, -60));

        log.trim(100);
        assertEquals(0, log.heldBytes());
        assertTrue(log.contains(100, -100));
    }

    @Test
    void records_that_a_transfer_reads_are_not_overwritten() {
        append(100, 300);
        List<ByteBuffer> sent = log.after(10, -10);

        append(1000, 300);

        assertEquals(range(11, 100), blocks(sent));
    }

    /**
     * Appends blocks of the given size. Each block has one entry, which contains its own index. The digest of each
     * block is its negated index.
     */
    private void append(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            last++;
            ByteBuffer content = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
            log.append(new Block(1, Delivery.ATOMIC, 1, Slab.of(content.putLong(0, last)), 0, bytes), last, -last);
        }
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private static List<Long> blocks(List<ByteBuffer> pieces) {
        List<Long> indexes = new ArrayList<>();
        for (ByteBuffer piece : pieces) {
            ByteBuffer bytes = piece.duplicate().order(ByteOrder.LITTLE_ENDIAN);
            for (int at = 0; at < bytes.limit(); at += LogTail.HEADER + bytes.getInt(at + 1)) {
                if (bytes.get(at) == LogTail.BLOCK) {
                    indexes.add(bytes.getLong(at + LogTail.HEADER + 2 * Integer.BYTES));
                }
            }
        }
        return indexes;
    }
}
