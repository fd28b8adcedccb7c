package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.spi.model.MemoryBudget;
import org.junit.jupiter.api.Test;

class HeapLimitTest {

    private static final int MIB = 1 << 20;

    private final Cluster cluster = new Cluster(1);
    private final Cluster.Node node = cluster.nodes.get(0);

    @Test
    void concurrent_writes_cannot_together_exceed_the_heap_limit() {
        Cluster two = new Cluster(2);
        two.settled(two.at(0).create("t"));
        var writes = LongStream.range(0, 10)
                .mapToObj(i -> Outcome.of(two.at((int) i % 2).put("t", Key.of(i), new byte[MIB])))
                .toList();

        assertEquals(
                3,
                writes.stream()
                        .filter(write -> two.settled(write).isRejected(DatabaseError.QUOTA))
                        .count());
    }

    @Test
    void nearly_full_database_reports_a_condition_until_rows_are_deleted() {
        Database database = cluster.at(0);
        cluster.settled(database.create("large"));
        LongStream.range(0, 14).forEach(i -> cluster.settled(database.put("large", Key.of(i), new byte[MIB * 3 / 4])));
        assertEquals(Map.of(), node.conditions());

        cluster.settled(database.put("large", Key.of(14), new byte[MIB * 3 / 4]));
        assertTrue(node.conditions().toString().contains("STORE_NEARLY_FULL"));

        cluster.settled(database.delete("large", Key.of(0)));
        assertEquals(Map.of(), node.conditions());
    }

    @Test
    void heap_size_of_a_large_value_includes_the_wasted_part_of_its_heap_region() {
        assertEquals(
                List.of(1L, 512L, 1024L, 2048L),
                LongStream.of(1, 350, 520, 1024)
                        .mapToObj(kib -> RowStore.heapBytes(new byte[1], new byte[(int) kib << 10]) >> 10)
                        .toList());
    }

    @Test
    void state_restored_from_a_snapshot_keeps_the_heap_limit_and_the_history_limit() throws IOException {
        fill();
        RowStore restored =
                node.machine.read(new ByteArrayInputStream(node.save())).store();

        assertEquals(8 * MIB, restored.limitBytes());
        assertEquals(2 * MIB, restored.history().limitBytes());
        assertEquals(2, restored.history().size());
        assertEquals(store().heapBytes(), restored.heapBytes());
    }

    @Test
    void deleted_rows_use_memory_until_they_are_compacted_out_of_the_history() {
        fill();
        LongStream.range(0, 7).forEach(i -> node.entry(RequestCodec.delete("t", Key.of(i))));
        assertEquals(0, store().heapBytes());
        assertTrue(store().heldBytes() > 5 * MIB);

        node.entry(RequestCodec.compact(store().revision()));
        assertEquals(0, store().heldBytes());
    }

    @Test
    void open_snapshot_reports_the_memory_of_the_overwritten_rows_that_it_retains() {
        AtomicLong kept = new AtomicLong();
        MemoryBudget budget = new MemoryBudget() {
            @Override
            public void reportSnapshot(long moreBytes) {
                kept.addAndGet(moreBytes);
            }
        };
        fill();
        StateSnapshot snapshot = new StateSnapshot(node.machine.state(), 0, null, budget);
        fill();
        fill();
        assertEquals(store().heapBytes(), kept.get());

        long overwritten = kept.get();
        node.entry(RequestCodec.drop("t"));
        assertEquals(2 * overwritten, kept.get());

        snapshot.close();
        assertEquals(0, kept.get());
    }

    @Test
    void open_snapshot_does_not_retain_rows_written_after_it_was_taken() {
        StateSnapshot snapshot = new StateSnapshot(node.machine.state(), 0, null, MemoryBudget.NOMINAL);
        fill();
        node.entry(RequestCodec.delete("t", Key.of(0)));
        node.entry(RequestCodec.compact(store().revision()));
        assertEquals(0, store().history().retained());
        snapshot.close();
    }

    private void fill() {
        node.entry(RequestCodec.withLimits(8 * MIB, 2 * MIB, RequestCodec.create("t", 1L << 30)));
        LongStream.range(0, 10).forEach(i -> node.entry(RequestCodec.put("t", Key.of(i), new byte[520 << 10])));
    }

    private RowStore store() {
        return node.machine.state().store();
    }
}
