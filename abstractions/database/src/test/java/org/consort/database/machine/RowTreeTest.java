package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tree through a store whose history is short, so that deleted rows soon leave the tree. */
class RowTreeTest {

    /** Enough keys for three levels. */
    private static final int KEYS = 3 * RowTree.MAX_ENTRIES * RowTree.MAX_ENTRIES;

    private final RowStore store = new RowStore(0, 0, 0);
    private final Table table = new Table("t", 1, Long.MAX_VALUE);
    private long at = 2;

    private record Reader(DatabaseSnapshot snapshot, NavigableSet<Key> expected) {}

    @BeforeEach
    void create_table() {
        store.create(table);
        store.history().limit(500 * Limits.ROW_HEAP_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void snapshots_agree_with_a_sorted_set_while_the_table_grows_and_shrinks(int seed) {
        Random random = new Random(seed);
        NavigableSet<Key> keys = new TreeSet<>();
        Deque<Reader> readers = new ArrayDeque<>();
        for (int round = 0; round < 400; round++) {
            boolean puts = random.nextInt(10) < (round / 100 % 2 == 0 ? 8 : 1);
            int stride = 1 + random.nextInt(3);
            for (int i = random.nextInt(KEYS) - 100, end = i + random.nextInt(400); i < end; i += stride) {
                write(i, puts);
                if (puts) {
                    keys.add(Key.of(i));
                } else {
                    keys.remove(Key.of(i));
                }
            }
            store.publish(at++);
            if (round % 70 == 0) {
                List<RowVersions> all = new ArrayList<>();
                table.rows().versions().forEach(all::add);
                table.load(all);
            }
            readers.add(new Reader(SnapshotReads.now(store), new TreeSet<>(keys)));
            readers.forEach(reader -> check(reader, random));
            while (readers.size() > random.nextInt(12)) {
                readers.remove().snapshot().close();
            }
        }
    }

    private static void check(Reader reader, Random random) {
        int start = random.nextInt(KEYS) - 200;
        Key from = Key.of(start);
        Key to = Key.of(start + 1L + random.nextInt(1 << random.nextInt(13)));
        NavigableSet<Key> expected = reader.expected();
        DatabaseSnapshot snapshot = reader.snapshot();

        assertEquals(expected.contains(from), snapshot.get("t", from).isPresent());
        assertEquals(expected.size(), snapshot.count("t", KeyRange.all()));
        assertEquals(expected.tailSet(from).size(), snapshot.count("t", KeyRange.from(from)));
        assertEquals(expected.subSet(from, to).size(), snapshot.count("t", KeyRange.of(from, to)));
        assertEquals(
                List.copyOf(expected.subSet(from, to)),
                snapshot.scan("t", KeyRange.of(from, to), Integer.MAX_VALUE).stream()
                        .map(Row::key)
                        .toList());
    }

    @Test
    void tree_is_empty_once_all_deletions_have_left_the_history() {
        for (boolean puts : List.of(true, false)) {
            for (int i = 0; i < KEYS; i++) {
                write(i * 7 % KEYS, puts);
                store.publish(at++);
            }
        }

        store.history().compact(store.revision());
        store.history().release(store.revision());

        assertSame(RowTree.EMPTY, table.rows());
        assertEquals(0, store.history().versionCount());
    }

    @Test
    void entry_with_many_rows_does_not_copy_a_path_for_each() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        store.history().limit(Limits.HISTORY_BYTES);
        long bytesPerRow = 0;
        // The first entry builds the tree, and loads classes.
        for (int offset = 0; offset < 2; offset++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < KEYS; i++) {
                write(2 * i + offset, true);
            }
            store.publish(at++);
            bytesPerRow = (threads.getCurrentThreadAllocatedBytes() - before) / KEYS;
        }

        assertTrue(bytesPerRow < 512, bytesPerRow + " bytes for each row");
    }

    @Test
    void concurrent_reader_sees_each_transaction_completely_or_not_at_all() {
        for (int i = 0; i < KEYS; i++) {
            write(i, true);
        }
        store.publish(at++);

        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 100_000; i++) {
                write(i, false);
                write(KEYS + i, true);
                store.publish(at++);
            }
        });

        while (!writer.isDone()) {
            try (DatabaseSnapshot snapshot = SnapshotReads.now(store)) {
                assertEquals(KEYS, snapshot.count("t", KeyRange.all()));
                assertEquals(
                        KEYS,
                        snapshot.scan("t", KeyRange.all(), Integer.MAX_VALUE).size());
            }
        }
        writer.join();
    }

    private void write(int number, boolean puts) {
        byte[] key = Key.of(number).bytes();
        RowVersions known = table.versions(key);
        if (puts) {
            store.put(table, known, key, new RowStore.Draft(RowVersion.NO_VALUE, at, null));
        } else if (known != null && known.row() != null) {
            store.delete(known, at);
        }
    }
}
