package org.consort.database.machine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.spi.model.Snapshot;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which row versions are retained for open snapshots while rows are overwritten repeatedly. */
class WriteHistoryTest {

    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
    private static final int LARGE = 64_000;

    /** One more than the number of versions of {@code LARGE} bytes that fit into the history. */
    private static final int KEPT = (int) (Limits.HISTORY_BYTES / LARGE) + 1;

    private final Cluster cluster = new Cluster(1);
    private final Database database = cluster.at(0);
    private long at = 10_000;

    @BeforeEach
    void create_row_with_several_versions() {
        cluster.settled(database.create("t"));
        for (byte i = 0; i < 5; i++) {
            cluster.settled(database.put("t", Key.of(KEY), new byte[] {i}));
        }
    }

    @Test
    void open_snapshot_retains_only_one_extra_version_of_a_frequently_written_row() {
        try (DatabaseSnapshot first = database.snapshot()) {
            overwrite(KEPT + 200);
            try (DatabaseSnapshot second = database.snapshot()) {
                overwrite(2 * KEPT);
                assertEquals(
                        4, first.get("t", Key.of(KEY)).orElseThrow().value().get());
                assertEquals(
                        second.revision(),
                        second.get("t", Key.of(KEY)).orElseThrow().revision());
                assertTrue(versions() <= KEPT + 3, versions() + " versions are kept for two readings");
            }
        }
        overwrite(1);
        assertTrue(versions() <= KEPT + 1, versions() + " versions are kept for nobody");
        assertEquals(0, store().history().retained());
    }

    @Test
    void deleted_rows_retained_only_for_a_snapshot_do_not_change_the_cost_of_a_range_check() {
        cluster.settled(database.create("other"));
        try (DatabaseSnapshot reading = database.snapshot()) {
            long since = cluster.settled(database.delete("t", Key.of(KEY)));
            cluster.settled(database.compact(since));
            for (int i = 0; i < 3; i++) {
                cluster.settled(database.put("other", Key.of(KEY), KEY));
            }
            assertTrue(reading.get("t", Key.of(KEY)).isPresent());
            AtomicInteger cost = new AtomicInteger();

            store().history()
                    .anyWrittenAfter(
                            since, store().directory().find("t"), new byte[0], Optional.empty(), cost::incrementAndGet);

            assertEquals(1, cost.get(), "the cost at a member where the table is empty");
        }
    }

    @Test
    void records_of_dropped_tables_are_evicted_when_the_history_reaches_its_size_limit() {
        RowStore store = new RowStore(0, 0, 0);
        store.history().limit(10 * Limits.TABLE_HEAP_BYTES);

        for (int i = 0; i < 100; i++) {
            Table table = new Table("t" + i, ++at, 1);
            store.create(table);
            store.drop(table, i % 2 == 0 ? RowVersion.DROPPED : RowVersion.DROPPED_UNUSED, ++at);
        }

        assertEquals(10, store.droppedAfter(0).size());
    }

    @Test
    void versions_retained_for_a_closed_snapshot_are_freed_incrementally() {
        for (int row = 0; row < 1_000; row++) {
            write(ByteBuffer.allocate(4).putInt(row).array());
        }
        try (DatabaseSnapshot reading = database.snapshot()) {
            for (int round = 0; round < 2; round++) {
                for (int row = 0; row < 1_000; row++) {
                    write(ByteBuffer.allocate(4).putInt(row).array());
                }
            }
            assertEquals(4, reading.get("t", Key.of(KEY)).orElseThrow().value().get());
        }
        int left = store().history().retained();
        assertTrue(left >= 1_000 - KEPT, "left: " + left);
        overwrite(1);
        assertTrue(store().history().retained() > left / 2, "the group waited for all of it");
        overwrite(left / 256 + 1);
        assertEquals(0, store().history().retained());
    }

    @Test
    void old_state_stays_readable_while_new_state_loads_unless_both_need_too_much_memory() {
        DatabaseStateMachine last = cluster.nodes.get(0).machine;
        long taken = last.state().store().heapBytes();
        assertEquals(KEY.length + 1 + Limits.ROW_HEAP_BYTES, taken);
        long revision = database.revision();
        LocalRegistry registry = new LocalRegistry(new HeapLimit(HeapLimit.FROM_BUDGET));
        registry.serve(last);
        registry.makeRoom(taken, 8 * taken);
        assertTrue(database.get("t", Key.of(KEY)).isPresent());
        registry.makeRoom(taken + 4, 8 * taken);
        ConsortException thrown = assertThrows(ConsortException.class, () -> database.get("t", Key.of(KEY)));
        assertEquals(Outcome.NotExecuted.class, thrown.outcome().getClass());
        assertEquals(revision, database.revision());
        assertEquals(1, requireNonNull(database.tables().get("t")).rows());
    }

    @Test
    void snapshot_content_does_not_depend_on_when_it_is_serialized() throws IOException {
        byte[] early = cluster.nodes.get(0).save();
        try (Snapshot late = cluster.nodes.get(0).machine.snapshot()) {
            overwrite(2 * KEPT);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            late.writeTo(out);
            assertArrayEquals(early, out.toByteArray());
        }
    }

    /** A lagging reader reads the oldest entries of the history just as the writer is about to overwrite them. */
    @Test
    @Tag("full")
    void concurrent_reader_of_the_oldest_history_entries_skips_no_write() throws InterruptedException {
        WriteHistory history = new WriteHistory(0);
        RowVersions row = new RowVersions(new Table("t", 1, 1), KEY);
        Thread writer = new Thread(() -> {
            for (int revision = 1; revision <= 3_000_000; revision++) {
                history.add(RowVersion.put(row, new RowStore.Draft(RowVersion.NO_VALUE, revision, null)));
            }
        });
        writer.start();
        for (int i = 0; writer.isAlive(); i++) {
            long after = history.floor() + i % 16;
            RowVersion next = history.after(after);
            if (next != null && history.floor() <= after) {
                assertEquals(after + 1, next.revision);
            }
        }
        writer.join();
    }

    private void overwrite(int times) {
        for (int i = 0; i < times; i++) {
            write(KEY);
        }
    }

    private void write(byte[] key) {
        Table table = store().directory().get("t");
        at++;
        store().put(table, table.versions(key), key, new RowStore.Draft(new byte[LARGE], at, null));
        store().publish(at);
    }

    private long versions() {
        long versions = 0;
        for (RowVersion v = store().directory().get("t").versions(KEY).head; v != null; v = v.previous) {
            versions++;
        }
        return versions;
    }

    private RowStore store() {
        return cluster.nodes.get(0).machine.state().store();
    }
}
