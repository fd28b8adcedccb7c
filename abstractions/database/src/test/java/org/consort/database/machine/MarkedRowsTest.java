package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests ephemeral and evictable rows. The cluster compares the members' states after each log entry. */
class MarkedRowsTest {

    private static final String T = "t";
    private static final byte[] VALUE = {1};
    private static final int KEYS = 12;

    private final Cluster cluster = new Cluster(2).raised();

    /** What the test expects of a row. */
    private record Expected(String key, int written, boolean isEvictable, Optional<MemberId> owner) {}

    @BeforeEach
    void create_the_table() {
        cluster.settled(cluster.at(0).create(T));
    }

    @Test
    void random_writes_crashes_and_joins_leave_the_expected_rows() {
        SeededRandom random = new SeededRandom(107);
        Map<String, Expected> rows = new HashMap<>();
        for (int step = 0; step < 600; step++) {
            int node = random.below(cluster.nodes.size());
            MemberId member = cluster.view().members().get(node).id();
            if (random.chance(0.08)) {
                cluster.join();
                cluster.settle();
                cluster.crash(node);
                cluster.settle();
                rows.values().removeIf(row -> row.owner().equals(Optional.of(member)));
            } else {
                run(node, randomWrite(random, rows, member, step));
            }
            assertEquals(new TreeSet<>(rows.keySet()), keys(), "after step " + step);
        }
    }

    /** Returns a write, and applies it to the expected rows. */
    private static Transaction.Builder randomWrite(
            SeededRandom random, Map<String, Expected> rows, MemberId member, int step) {
        String name = "k" + random.below(KEYS);
        Key key = Key.of(name);
        Transaction.Builder put = Transaction.builder().put(T, key, VALUE, Duration.ofDays(1));
        Expected old = rows.get(name);
        int kind = random.below(6);
        if (kind == 0) {
            rows.put(name, new Expected(name, step, false, Optional.of(member)));
            return put.makeEphemeral(T, key);
        } else if (kind == 1) {
            rows.values().removeIf(row -> row.key().equals(name) && row.owner().equals(Optional.of(member)));
            return Transaction.builder().deleteEphemeral(T, key);
        } else if (kind == 2 && old != null) {
            rows.put(name, new Expected(name, step, old.isEvictable(), old.owner()));
            return Transaction.builder().update(T, key, Optional.of(VALUE), OptionalLong.empty());
        } else if (kind <= 3) {
            rows.put(name, new Expected(name, step, false, Optional.empty()));
            return put;
        }
        int maxRows = 1 + random.below(5);
        rows.put(name, new Expected(name, step, true, Optional.empty()));
        rows.values().stream()
                .filter(Expected::isEvictable)
                .sorted(Comparator.comparingInt(Expected::written).reversed())
                .skip(maxRows)
                .toList()
                .forEach(row -> rows.remove(row.key()));
        return put.makeEvictable(T, key, maxRows);
    }

    @Test
    void watch_gets_an_eviction_with_its_write_in_the_order_of_the_keys() {
        run(0, cached(T, "a", VALUE, 1));
        List<List<RowEvent.Kind>> changes = new ArrayList<>();
        cluster.at(1).watch(Watch.of(T, KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                changes.add(events.stream().map(RowEvent::kind).toList());
            }

            @Override
            public void compacted(long after, long to) {}
        });

        run(0, cached(T, "b", VALUE, 1));

        assertEquals(List.of(List.of(RowEvent.Kind.EXPIRED, RowEvent.Kind.PUT)), changes);
        RowStore store = cluster.nodes.get(0).machine.state().store();
        assertEquals(RowVersion.EXPIRED, store.history().after(store.revision() - 1).kind);
    }

    @Test
    void large_cache_makes_room_for_other_tables_before_a_small_one_does() {
        Database database = cluster.at(0);
        byte[] mebibyte = new byte[(1 << 20) - 300];
        for (String table : List.of("small", "plain", "dropped")) {
            cluster.settled(database.create(table));
        }
        run(0, cached("dropped", "k", mebibyte, 100));
        cluster.settled(database.drop("dropped"));
        run(0, cached("small", "k", VALUE, 100));
        for (int i = 0; i < 14; i++) {
            run(0, cached(T, "k" + i, mebibyte, 100));
        }
        assertEquals(11, rowsOf(T));

        for (int i = 0; i < 11; i++) {
            cluster.settled(database.put("plain", Key.of(i), mebibyte));
        }
        assertEquals(List.of(0L, 1L), List.of(rowsOf(T), rowsOf("small")));
        for (int i = 11; i < 14; i++) {
            cluster.settled(database.put("plain", Key.of(i), mebibyte));
        }
        run(0, cached(T, "fills the database", mebibyte, 100));
        cluster.settled(database.put("plain", Key.of(14), mebibyte));

        assertEquals(List.of(0L, 0L), List.of(rowsOf(T), rowsOf("small")));
        assertTrue(cluster.settled(Outcome.of(database.put("plain", Key.of(15), mebibyte)))
                .isRejected(DatabaseError.QUOTA));
    }

    @Test
    void table_at_its_quota_evicts_unless_the_row_alone_is_too_large() {
        cluster.settled(cluster.at(0).setQuota(T, 400));
        for (String key : List.of("a", "b", "c")) {
            run(0, cached(T, key, new byte[100], 100));
        }

        assertEquals(Set.of("b", "c"), keys());
        assertRejected(DatabaseError.QUOTA, cached(T, "d", new byte[400], 100));
        assertRejected(DatabaseError.QUOTA, cached(T, "b", new byte[400], 100));
        assertEquals(Set.of("b", "c"), keys());
    }

    @Test
    void only_a_row_that_the_transaction_has_written_can_be_marked_and_only_from_level_2() {
        run(0, Transaction.builder().put(T, Key.of("a"), VALUE));
        assertRejected(DatabaseError.CONFLICT, Transaction.builder().makeEphemeral(T, Key.of("a")));

        Transaction nested = Transaction.builder()
                .branch(List.of(), Transaction.builder(), cached(T, "a", VALUE, 1))
                .build();
        var entry = RequestCodec.sharedTransaction(RequestCodec.SHARED_TRANSACTION, 1, nested, 0);
        assertEquals(2, RequestCodec.requiredLevel(RequestCodec.withLimits(1, 1, entry)));
    }

    private static Transaction.Builder cached(String table, String key, byte[] value, int maxRows) {
        return Transaction.builder().put(table, Key.of(key), value).makeEvictable(table, Key.of(key), maxRows);
    }

    private void run(int node, Transaction.Builder steps) {
        cluster.settled(cluster.at(node).submit(steps.build()));
    }

    private void assertRejected(DatabaseError error, Transaction.Builder steps) {
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(0).submit(steps.build()))).isRejected(error));
    }

    private long rowsOf(String table) {
        return cluster.at(0).tables().get(table).rows();
    }

    private Set<String> keys() {
        Set<String> keys = new TreeSet<>();
        for (String key : List.of("a", "b", "c", "d")) {
            cluster.at(0).get(T, Key.of(key)).ifPresent(row -> keys.add(key));
        }
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            cluster.at(0).get(T, Key.of(key)).ifPresent(row -> keys.add(key));
        }
        return keys;
    }
}
