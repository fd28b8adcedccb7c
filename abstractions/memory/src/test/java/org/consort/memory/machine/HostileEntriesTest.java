package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.PrimitiveType;
import org.consort.spi.memory.WrittenRange;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.Test;

/** Tests that an invalid log entry is rejected as a whole, is counted in the statistics, and does no harm. */
class HostileEntriesTest {

    private static final long SIZE = 100_001;

    private final Cluster cluster = new Cluster(1);
    private final Cluster.Node node = cluster.nodes.get(0);
    private final long id = cluster.settled(cluster.at(0).create("r", SIZE));

    @Test
    void one_invalid_write_in_an_entry_rejects_the_whole_entry() {
        WrittenRange good = new WrittenRange(id, 8, new byte[] {1, 2, 3});
        byte[] before = bytes();
        refused(
                "memory.refused",
                RequestCodec.write(1, List.of(good, new WrittenRange(id, SIZE - 1, new byte[2])), none()));
        refused("memory.refused", RequestCodec.write(1, List.of(good, new WrittenRange(id, -1, new byte[2])), none()));
        refused(
                "memory.refused",
                RequestCodec.write(1, List.of(good, new WrittenRange(id + 1, 8, new byte[2])), none()));
        refused("memory.refused", RequestCodec.write(1, List.of(good), atomic(4, PrimitiveType.LONG)));
        refused("memory.refused", RequestCodec.write(1, List.of(good), atomic(Long.MAX_VALUE - 7, PrimitiveType.LONG)));
        refused("memory.malformed", RequestCodec.write(1, List.of(good, new WrittenRange(id, 0, new byte[0])), none()));
        refused("memory.malformed", ByteBuffer.allocate(Limits.ENTRY_BYTES + 1).put(0, (byte) 1));
        refused("memory.malformed", ByteBuffer.allocate(0));
        assertArrayEquals(before, bytes());
    }

    @Test
    void truncated_entries_change_nothing_and_corrupted_entries_stay_within_the_region() {
        ByteBuffer good = RequestCodec.write(
                1,
                List.of(new WrittenRange(id, 8, new byte[] {1, 2, 3}), new WrittenRange(id, 70_000, new byte[9])),
                atomic(16, PrimitiveType.INT));
        byte[] entry = Arrays.copyOf(good.array(), good.limit());
        byte[] before = bytes();
        for (int length = 0; length < entry.length; length++) {
            node.entry(ByteBuffer.wrap(entry, 0, length).slice());
        }
        assertArrayEquals(before, bytes());
        assertEquals(String.valueOf(entry.length), cluster.at(0).statistics().text("memory.malformed"));
        SeededRandom random = new SeededRandom(5);
        for (int i = 0; i < 20_000; i++) {
            byte[] bent = entry.clone();
            for (int left = random.below(4); left >= 0; left--) {
                bent[random.below(bent.length)] = (byte) random.any();
            }
            node.entry(ByteBuffer.wrap(bent));
        }
        assertTrue(cluster.at(0).regions().get("r").allocatedBytes() <= 2 * RegionBytes.CHUNK_BYTES);
        Cluster.Node joiner = cluster.join();
        assertArrayEquals(node.save(), joiner.save(), "a joiner can restore the resulting state");
    }

    private void refused(String counter, ByteBuffer entry) {
        long before = cluster.at(0).statistics().number(counter);
        node.entry(entry);
        assertEquals(String.valueOf(before + 1), cluster.at(0).statistics().text(counter));
    }

    private Optional<AtomicOperation> atomic(long offset, PrimitiveType type) {
        return Optional.of(new AtomicOperation(AtomicOperation.Kind.ADD, id, offset, type, 0, 5));
    }

    private static Optional<AtomicOperation> none() {
        return Optional.empty();
    }

    /**
     * Returns the saved state without its header, which contains the log index. The remaining bytes are the region's
     * content.
     */
    private byte[] bytes() {
        byte[] state = node.save();
        return Arrays.copyOfRange(state, 4 + 2 * Long.BYTES, state.length);
    }
}
