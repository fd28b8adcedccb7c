package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.junit.jupiter.api.Test;

class UnusedTablesTest {

    private static final Key KEY = Key.of("k");

    private final Cluster cluster = new Cluster(1);
    private final Database database = cluster.at(0);

    private void assertRejected(DatabaseError error, CompletableFuture<Long> request) {
        assertEquals(Optional.of(error), cluster.settled(Outcome.of(request)).rejection());
    }

    @Test
    void at_the_table_limit_the_oldest_unused_map_table_is_dropped_to_make_room() {
        for (String table : List.of("empty", "map.full", "map.old", "map.new")) {
            cluster.settled(database.create(table));
        }
        cluster.settled(database.put("map.full", KEY, new byte[1]));
        for (int i = 4; i < Limits.TABLES; i++) {
            cluster.nodes.get(0).entry(RequestCodec.create("t" + i, 1));
        }

        cluster.settled(database.create("first"));
        assertFalse(database.tables().containsKey("map.old"));
        assertTrue(database.tables().containsKey("map.new"));

        cluster.settled(database.create("second"));
        assertRejected(DatabaseError.LIMIT, database.create("third"));
        assertEquals(Limits.TABLES, database.tables().size());
    }

    @Test
    void drop_if_unused_rejects_a_table_with_a_row_lease_lock_reservation_permit_or_quota() {
        List<String> tables = List.of("row", "lease", "lock", "turn", "permit", "quota");
        tables.forEach(table -> cluster.settled(database.create(table)));
        cluster.settled(database.put("row", KEY, new byte[1]));
        cluster.settled(database.grantLease("lease", Duration.ofDays(1)));
        LockHandle lock = cluster.settled(database.lock(LockRequest.shared("lock", KEY)));
        cluster.settled(ExtendedDatabase.of(database).acquireTurn(LockRequest.exclusive("turn", KEY)));
        cluster.settled(database.acquirePermit("permit", KEY, 1, Optional.empty()));
        cluster.settled(database.setQuota("quota", 1_000));

        tables.forEach(table -> assertRejected(DatabaseError.CONFLICT, database.dropIfUnused(table)));

        cluster.settled(database.unlock(lock));
        cluster.settled(database.dropIfUnused("lock"));
        assertFalse(database.tables().containsKey("lock"));
    }

    @Test
    void watches_miss_no_event_of_a_table_dropped_as_unused_even_at_a_member_that_joins_later() {
        long first = cluster.settled(database.create("t"));
        List<String> live = watch(database, first);
        cluster.settled(database.put("t", KEY, new byte[1]));
        cluster.settled(database.delete("t", KEY));
        cluster.settled(database.dropIfUnused("t"));
        cluster.settled(database.create("t"));
        cluster.settled(database.put("t", KEY, new byte[1]));
        cluster.join();
        List<String> late = watch(cluster.at(1), first);
        cluster.settle();

        assertEquals(List.of("PUT", "DELETED", "PUT"), live);
        assertEquals(live, late);
    }

    @Test
    void snapshots_read_a_table_that_was_dropped_as_unused_even_after_a_compaction() {
        cluster.settled(database.create("t"));
        long written = cluster.settled(database.put("t", KEY, new byte[1]));
        try (DatabaseSnapshot open = database.snapshot()) {
            cluster.settled(database.delete("t", KEY));
            cluster.settled(database.dropIfUnused("t"));
            assertTrue(open.get("t", KEY).isPresent());

            long again = cluster.settled(database.create("t"));
            cluster.join();
            try (DatabaseSnapshot late = cluster.at(1).snapshotAt(written)) {
                assertTrue(late.get("t", KEY).isPresent());
            }

            cluster.settled(database.compact(again));
            cluster.settled(database.put("t", Key.of("later"), new byte[1]));
            assertEquals(
                    List.of(KEY),
                    open.scan("t", KeyRange.all(), 2).stream().map(Row::key).toList());
        }
    }

    private static List<String> watch(Database at, long from) {
        List<String> seen = new ArrayList<>();
        at.watch(Watch.from(from, "t", KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                events.forEach(event -> seen.add(event.kind().name()));
            }

            @Override
            public void compacted(long after, long to) {
                seen.add("compacted");
            }
        });
        return seen;
    }
}
