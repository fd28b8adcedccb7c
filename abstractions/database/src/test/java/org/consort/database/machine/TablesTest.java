package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.spi.Settings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TablesTest {

    private final Cluster cluster = new Cluster(3);
    private final Database a = cluster.at(0);
    private final Database b = cluster.at(1);

    @BeforeEach
    void makeTable() {
        cluster.settled(a.create("t"));
    }

    @Test
    void row_written_at_one_member_is_readable_at_all_members() {
        long revision = put("k", "v");
        for (int i = 0; i < 3; i++) {
            Row row = cluster.at(i).get("t", Key.of("k")).orElseThrow();
            assertEquals("v", row.text());
            assertEquals(revision, row.revision());
        }
    }

    @Test
    void writing_to_a_missing_table_and_creating_an_existing_table_are_rejected() {
        Outcome<Long> reply = cluster.settled(Outcome.of(a.put("acounts", Key.of("k"), new byte[1])));
        assertEquals(Optional.of(DatabaseError.NO_SUCH_TABLE), reply.rejection());
        assertTrue(reply.toString().contains("'acounts'"), reply.toString());
        assertEquals(
                Optional.of(DatabaseError.TABLE_EXISTS),
                cluster.settled(Outcome.of(b.create("t"))).rejection());
    }

    @Test
    void put_if_revision_succeeds_only_if_the_revision_matches() {
        assertTrue(cluster.settled(Outcome.of(a.putIfRevision("t", Key.of("k"), 0, bytes("1"))))
                .isDone());
        long revision = a.get("t", Key.of("k")).orElseThrow().revision();
        assertEquals(
                Optional.of(DatabaseError.CONFLICT),
                cluster.settled(Outcome.of(b.putIfRevision("t", Key.of("k"), 0, bytes("2"))))
                        .rejection());
        assertTrue(cluster.settled(Outcome.of(b.putIfRevision("t", Key.of("k"), revision, bytes("3"))))
                .isDone());
        assertEquals("3", a.get("t", Key.of("k")).orElseThrow().text());
    }

    @Test
    void deleted_and_compacted_row_can_be_created_again() {
        put("k", "old");
        cluster.settled(a.delete("t", Key.of("k")));
        cluster.settled(a.compact(a.revision()));
        assertEquals(0, scanned());
        put("k", "new");
        assertEquals("new", b.get("t", Key.of("k")).orElseThrow().text());
        assertEquals(1, scanned());
    }

    @Test
    void recreated_table_has_no_rows_of_the_dropped_table() {
        put("k", "old");
        cluster.settled(a.drop("t"));
        cluster.settled(a.create("t"));
        cluster.settled(a.putIfRevision("t", Key.of("k"), 0, bytes("new")));
        assertEquals("new", b.get("t", Key.of("k")).orElseThrow().text());
        assertEquals(1, scanned());
    }

    private int scanned() {
        try (DatabaseSnapshot now = b.snapshot()) {
            return now.scan("t", KeyRange.all(), 10).size();
        }
    }

    @Test
    void oversized_or_invalid_arguments_are_rejected_immediately() {
        assertThrows(
                IllegalArgumentException.class,
                () -> Outcome.of(a.put("t", Key.of("k"), new byte[Transaction.MAX_VALUE_BYTES + 1])));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(a.put("t", Key.FIRST, new byte[1])));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(a.put("no name", Key.of("k"), new byte[1])));
        assertThrows(IllegalArgumentException.class, () -> Key.of(new byte[Key.LIMIT + 1]));
        assertThrows(IllegalArgumentException.class, () -> KeyRange.of("b", "a"));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(a.create("u", 0)));
    }

    @Test
    void unknown_setting_is_rejected_with_the_closest_known_name() {
        IllegalArgumentException why = assertThrows(
                IllegalArgumentException.class,
                () -> new DatabaseFactory()
                        .create(
                                new Settings("database", Map.of("limit.byts", "3")),
                                cluster.nodes.get(0).group()));
        assertTrue(why.getMessage().contains("limit.bytes"), why.getMessage());
    }

    @Test
    void at_the_heap_limit_new_rows_are_rejected_but_updates_and_deletes_succeed() {
        byte[] value = new byte[Transaction.MAX_VALUE_BYTES];
        cluster.settled(a.create("u"));
        int rows = (int) (Cluster.HEAP_BYTES / ((2 << 20) + Limits.ROW_HEAP_BYTES + Long.BYTES));
        for (long i = 0; i < rows; i++) {
            cluster.settled(a.put(i % 2 == 0 ? "t" : "u", Key.of(i), value));
        }
        Key next = Key.of((long) rows);
        Outcome<Long> full = cluster.settled(Outcome.of(b.put("t", next, value)));
        assertEquals(Optional.of(DatabaseError.QUOTA), full.rejection());
        assertTrue(full.toString().contains("database.limit.bytes"), full.toString());
        assertEquals(
                Optional.of(DatabaseError.QUOTA),
                cluster.settled(Outcome.of(b.putIfRevision("t", next, 0, value)))
                        .rejection());
        Transaction more = Transaction.builder().put("u", next, value).build();
        assertEquals(
                Optional.of(DatabaseError.QUOTA),
                cluster.settled(Outcome.of(b.submit(more))).rejection());

        Transaction deletesTwice = Transaction.builder()
                .delete("t", Key.of(0L))
                .delete("t", Key.of(0L))
                .put("u", next, value)
                .put("t", next, value)
                .build();
        assertEquals(
                Optional.of(DatabaseError.QUOTA),
                cluster.settled(Outcome.of(b.submit(deletesTwice))).rejection());

        cluster.settled(b.put("t", Key.of(0L), value));
        Transaction instead = Transaction.builder()
                .delete("t", Key.of(0L))
                .put("u", next, value)
                .build();
        cluster.settled(b.submit(instead));
        cluster.settled(b.delete("u", next));
        cluster.settled(b.put("t", next, value));
        cluster.settled(b.drop("u"));
        cluster.settled(b.put("t", Key.of(1L), value));
    }

    @Test
    void conflicting_transactions_are_queued_and_all_commit_with_few_retries() {
        List<CompletableFuture<Outcome<Integer>>> all = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            all.add(Outcome.of(cluster.at(i % 3).transact(session -> {
                int count = session.get("t", Key.of("n"))
                        .map(row -> Integer.parseInt(row.text()))
                        .orElse(0);
                session.put("t", Key.of("n"), bytes(String.valueOf(count + 1)));
                return count;
            })));
        }
        cluster.settle();

        assertTrue(all.stream().allMatch(one -> one.join().isDone()));
        assertEquals("60", a.get("t", Key.of("n")).orElseThrow().text());
        // Each transaction needed at most one retry.
        assertTrue(retries() <= 60, retries() + " retries");
        assertEquals(List.of(), cluster.settled(a.locks()));
        cluster.settled(a.drop("t"));
    }

    private long retries() {
        long retries = 0;
        for (int i = 0; i < 3; i++) {
            retries += cluster.at(i).statistics().number("database.retries");
        }
        return retries;
    }

    @Test
    void scan_with_a_limit_does_not_conflict_with_writes_beyond_the_returned_rows() {
        put("job1", "x");
        put("job2", "x");
        var taken = Outcome.of(a.transact(session -> {
            Row first = session.scan("t", KeyRange.all(), 1).get(0);
            session.delete("t", first.key());
            // Another member appends a row before this transaction commits.
            b.put("t", Key.of("job3"), bytes("x"));
            return first.key();
        }));

        assertEquals(Key.of("job1"), cluster.settled(taken).orThrow());
        assertEquals(0, retries());
        assertEquals(2, scanned());
    }

    @Test
    void adding_to_a_numeric_row_keeps_the_time_to_live_of_the_row() {
        cluster.settled(a.submit(Transaction.builder()
                .put("t", Key.of("n"), new byte[8], Duration.ofMillis(500))
                .add("t", Key.of("n"), 1, 0)
                .build()));
        cluster.settled(
                a.submit(Transaction.builder().add("t", Key.of("n"), 1, 0).build()));
        assertEquals(1, scanned());
        cluster.tick(7);
        assertEquals(0, scanned());
    }

    @Test
    void snapshot_shows_a_fixed_revision_despite_later_writes() {
        put("a", "1");
        long before = put("b", "1");
        try (DatabaseSnapshot reading = a.snapshot()) {
            put("a", "2");
            put("c", "2");
            cluster.settled(a.delete("t", Key.of("b")));
            assertEquals(before, reading.revision());
            assertEquals(
                    List.of("1", "1"),
                    reading.scan("t", KeyRange.all(), 10).stream()
                            .map(Row::text)
                            .toList());
        }
        try (DatabaseSnapshot earlier = b.snapshotAt(before);
                DatabaseSnapshot now = b.snapshot()) {
            assertEquals(2, earlier.scan("t", KeyRange.all(), 10).size());
            assertEquals(
                    List.of("2", "2"),
                    now.scan("t", KeyRange.all(), 10).stream().map(Row::text).toList());
            assertEquals(1, now.scan("t", KeyRange.of("b", "d"), 10).size());
        }
    }

    @Test
    void compacted_revision_is_readable_only_through_a_snapshot_opened_earlier() {
        long old = put("a", "1");
        DatabaseSnapshot pinned = a.snapshotAt(old);
        long next = put("a", "2");
        cluster.settled(a.compact(next));
        assertEquals("1", pinned.get("t", Key.of("a")).orElseThrow().text());
        ConsortException why = assertThrows(ConsortException.class, () -> a.snapshotAt(old));
        assertEquals(Optional.of(DatabaseError.COMPACTED), why.outcome().rejection());
        pinned.close();
        assertThrows(IllegalStateException.class, () -> pinned.get("t", Key.of("a")));
        assertThrows(ConsortException.class, () -> a.snapshotAt(next + 1000));
    }

    @Test
    void cancelled_snapshot_request_does_not_pin_any_rows() {
        put("a", "1");
        assertTrue(a.linearizableSnapshot().cancel(false));
        cluster.settle();
        put("a", "2");
        cluster.settled(a.compact(put("a", "3")));
        put("a", "4");
        assertEquals(
                b.statistics().text("database.history.pinned"), a.statistics().text("database.history.pinned"));
    }

    @Test
    void node_serves_no_reads_or_watch_events_before_its_first_join() {
        List<Long> heard = new ArrayList<>();
        Cluster.Node joiner = cluster.prepare(0);
        Database database = (Database) joiner.model.api();
        database.watch(Watch.of("t", KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                heard.add(revision);
            }

            @Override
            public void compacted(long after, long to) {
                heard.add(-1L);
            }
        });
        joiner.machine.viewChanged(joiner.entered());
        put("a", "1");
        joiner.catchUp();
        joiner.settle();
        assertThrows(NotExecutedException.class, () -> database.get("t", Key.of("a")));

        cluster.join(joiner);
        assertEquals("1", database.get("t", Key.of("a")).orElseThrow().text());
        long after = put("a", "2");
        assertEquals(List.of(after), heard);
    }

    @Test
    void put_step_makes_a_defensive_copy_of_its_value() {
        byte[] value = {'1'};
        TransactionStep step = new TransactionStep.Put("t", Key.of("a"), ByteBuffer.wrap(value), Optional.empty(), 0);
        value[0] = '2';
        cluster.settled(a.submit(new Transaction(List.of(step), Optional.empty(), false)));
        assertEquals("1", a.get("t", Key.of("a")).orElseThrow().text());
    }

    @Test
    void transaction_applies_all_of_its_steps_or_none() {
        cluster.settled(a.submit(Transaction.builder()
                .add("t", Key.of("x"), 100)
                .add("t", Key.of("y"), 5)
                .build()));
        Transaction transfer = Transaction.builder()
                .add("t", Key.of("x"), 10)
                .add("t", Key.of("y"), -10, 0)
                .build();
        assertEquals(
                Optional.of(DatabaseError.CONFLICT),
                cluster.settled(Outcome.of(b.submit(transfer))).rejection());
        assertEquals(100, b.get("t", Key.of("x")).orElseThrow().number());

        CommitResult done = cluster.settled(b.submit(Transaction.builder()
                .ifAbsent("t", Key.of("z"))
                .add("t", Key.of("x"), -10, 0)
                .add("t", Key.of("y"), 10)
                .delete("t", KeyRange.only(Key.of("x")))
                .get("t", Key.of("x"))
                .build()));
        assertEquals(90, done.rows().get(0).orElseThrow().number());
        assertEquals(15, done.rows().get(1).orElseThrow().number());
        assertEquals(done.revision(), done.rows().get(1).orElseThrow().revision());
        assertEquals(Optional.empty(), done.rows().get(2));
        assertEquals(Optional.empty(), a.get("t", Key.of("x")));
    }

    @Test
    void if_unchanged_check_fails_if_the_range_was_written_after_the_given_revision() {
        long before = put("a", "1");
        Transaction check = Transaction.builder()
                .ifUnchanged("t", KeyRange.of("a", "c"), before)
                .put("t", Key.of("sum"), bytes("1"))
                .build();
        assertTrue(cluster.settled(Outcome.of(a.submit(check))).isDone());
        put("b", "1");
        assertEquals(
                Optional.of(DatabaseError.CONFLICT),
                cluster.settled(Outcome.of(a.submit(check))).rejection());
    }

    @Test
    void optimistic_transaction_is_retried_after_a_conflicting_write() {
        put("n", "0");
        int[] runs = {0};
        var first = Outcome.of(a.transact(session -> {
            if (runs[0]++ == 0) {
                // Write the row between the transaction's read and its commit.
                b.put("t", Key.of("n"), bytes("10"));
            }
            int n = Integer.parseInt(session.get("t", Key.of("n")).orElseThrow().text());
            session.put("t", Key.of("n"), bytes(String.valueOf(n + 1)));
            return n;
        }));
        assertEquals(10, cluster.settled(first).orThrow());
        assertEquals(2, runs[0]);
        assertEquals("11", b.get("t", Key.of("n")).orElseThrow().text());
    }

    @Test
    void session_reads_its_own_writes_which_are_invisible_to_others_until_commit() {
        put("a", "1");
        put("b", "1");
        var done = Outcome.of(a.transact(session -> {
            session.put("t", Key.of("c"), bytes("2"));
            session.delete("t", Key.of("a"));
            assertEquals(Optional.empty(), b.get("t", Key.of("c")));
            return session.scan("t", KeyRange.all(), 10).stream().map(Row::key).toList();
        }));
        assertEquals(List.of(Key.of("b"), Key.of("c")), cluster.settled(done).orThrow());
        var thrown = Outcome.of(a.<Integer>transact(session -> {
            session.put("t", Key.of("d"), bytes("2"));
            throw new IllegalStateException("planted");
        }));
        assertEquals(
                Optional.of(DatabaseError.BODY_FAILED), cluster.settled(thrown).rejection());
        assertEquals(Optional.empty(), a.get("t", Key.of("d")));
    }

    @Test
    void a_transaction_must_fit_the_quota_of_each_of_its_tables() {
        cluster.settled(a.create("x", 1000));
        cluster.settled(a.create("y", 1000));
        BiFunction<Integer, Integer, Outcome<CommitResult>> write =
                (x, y) -> cluster.settled(Outcome.of(a.submit(Transaction.builder()
                        .put("x", Key.of("1"), new byte[x])
                        .put("y", Key.of("1"), new byte[y])
                        .put("x", Key.of("2"), new byte[x])
                        .put("y", Key.of("2"), new byte[y])
                        .build())));

        assertTrue(write.apply(300, 300).isDone());
        assertEquals(Optional.of(DatabaseError.QUOTA), write.apply(550, 0).rejection());
        assertEquals(Optional.of(DatabaseError.QUOTA), write.apply(0, 550).rejection());
    }

    @Test
    void write_over_the_quota_is_rejected_until_a_delete_frees_space() {
        cluster.settled(a.create("small", 400));
        for (int i = 0; i < 3; i++) {
            cluster.settled(a.put("small", Key.of("k" + i), new byte[50]));
        }
        Outcome<Long> full = cluster.settled(Outcome.of(a.put("small", Key.of("k3"), new byte[50])));
        assertEquals(Optional.of(DatabaseError.QUOTA), full.rejection());
        cluster.settled(a.delete("small", Key.of("k0")));
        cluster.settled(a.put("small", Key.of("k3"), new byte[50]));
        assertEquals(3, a.tables().get("small").rows());
    }

    @Test
    void row_expires_in_log_time_and_not_early() {
        cluster.settled(a.submit(Transaction.builder()
                .put("t", Key.of("k"), bytes("v"), Duration.ofMillis(250))
                .build()));
        cluster.tick(4);
        assertTrue(a.get("t", Key.of("k")).isPresent(), "expired too soon");
        cluster.tick(1);
        assertFalse(b.get("t", Key.of("k")).isPresent(), "did not expire");
        assertEquals(0, a.tables().get("t").rows());
        long ticks = a.statistics().number("database.time.ticks");
        cluster.tick(5);
        assertEquals(
                ticks, a.statistics().number("database.time.ticks"), "time advances although nothing has a deadline");
    }

    @Test
    void log_time_keeps_advancing_after_the_oldest_member_crashes() {
        cluster.settled(a.submit(Transaction.builder()
                .put("t", Key.of("k"), bytes("v"), Duration.ofMillis(250))
                .build()));
        cluster.tick(2);
        cluster.crash(0);
        cluster.tick(3);
        assertFalse(b.get("t", Key.of("k")).isPresent());
    }

    @Test
    void watch_receives_every_event_of_its_range_in_order() {
        RecordingListener heard = new RecordingListener();
        b.watch(Watch.of("t", KeyRange.prefix("k")), heard);
        put("k1", "1");
        put("other", "1");
        put("k2", "1");
        cluster.settled(a.delete("t", Key.of("k1")));
        assertEquals(List.of("PUT k1", "PUT k2", "DELETED k1"), heard.all);
        RecordingListener later = new RecordingListener();
        b.watch(Watch.from(1, "t", KeyRange.prefix("k")), later);
        cluster.settle();
        assertEquals(heard.all, later.all);
    }

    @Test
    void closing_a_watch_before_its_first_callback_does_not_hang() {
        b.watch(Watch.of("t", KeyRange.all()), new RecordingListener()).close();
        assertTimeoutPreemptively(Duration.ofSeconds(20), cluster::settle);
    }

    @Test
    void watch_from_a_compacted_revision_reports_the_gap_and_then_continues() {
        put("k1", "1");
        cluster.settled(a.compact(a.revision()));
        put("k2", "1");
        RecordingListener heard = new RecordingListener();
        b.watch(Watch.from(1, "t", KeyRange.all()), heard);
        cluster.settle();
        assertEquals(List.of("compacted", "PUT k2"), heard.all);
    }

    @Test
    void joiner_receives_all_rows_with_their_history_and_expiry_times() {
        long first = put("k1", "1");
        put("k1", "2");
        cluster.settled(a.submit(Transaction.builder()
                .put("t", Key.of("e"), bytes("v"), Duration.ofMillis(250))
                .put("t", Key.of("f"), bytes("v"))
                .build()));
        cluster.join();
        Database joiner = cluster.at(3);
        cluster.settle();
        try (DatabaseSnapshot early = joiner.snapshotAt(first)) {
            assertEquals("1", early.get("t", Key.of("k1")).orElseThrow().text());
        }
        RecordingListener heard = new RecordingListener();
        joiner.watch(Watch.from(first, "t", KeyRange.all()), heard);
        cluster.settle();
        assertEquals(List.of("PUT k1", "PUT k1", "PUT e", "PUT f"), heard.all);
        cluster.tick(5);
        assertFalse(joiner.get("t", Key.of("e")).isPresent());
    }

    @Test
    void history_overflow_discards_old_versions_but_keeps_current_rows() {
        put("once", "1");
        long first = put("k", "0");
        for (int i = 0; i < 1_200; i++) {
            store().put(
                            table(),
                            table().versions(bytes("k")),
                            bytes("k"),
                            new RowStore.Draft(new byte[64_000], 10_000 + i, null));
            store().publish(10_000 + i);
        }
        assertTrue(a.oldestRevision() > first);
        assertTrue(a.get("t", Key.of("once")).isPresent());
        long versions = 0;
        for (RowVersion v = table().versions(bytes("k")).head; v != null; v = v.previous) {
            versions++;
        }
        assertTrue(versions < 1100, versions + " versions kept");
    }

    private RowStore store() {
        return cluster.nodes.get(0).machine.state().store();
    }

    private Table table() {
        return store().directory().get("t");
    }

    @Test
    void a_range_is_unchanged_exactly_if_none_of_its_rows_was_written_or_deleted() {
        Random random = new Random(1);
        long[] writtenAt = new long[10];
        long first = a.revision();
        for (int step = 0; step < 200; step++) {
            int row = random.nextInt(writtenAt.length);
            boolean deletes =
                    random.nextBoolean() && a.get("t", Key.of("k" + row)).isPresent();
            writtenAt[row] = deletes ? cluster.settled(a.delete("t", Key.of("k" + row))) : put("k" + row, "v");
            long since = Math.max(first, a.revision() - random.nextInt(20));
            int from = random.nextInt(writtenAt.length - 1);
            int to = from + 1 + random.nextInt(writtenAt.length - 1 - from);

            Transaction check = Transaction.builder()
                    .ifUnchanged("t", KeyRange.of("k" + from, "k" + to), since)
                    .build();

            assertEquals(
                    Arrays.stream(writtenAt, from, to).allMatch(revision -> revision <= since),
                    cluster.settled(Outcome.of(a.submit(check))).isDone());
        }
    }

    @Test
    void the_rows_of_a_small_table_do_not_expire_after_it_was_dropped() {
        cluster.settled(a.create("small"));
        cluster.settled(a.submit(Transaction.builder()
                .put("small", Key.of("k"), bytes("v"), Duration.ofMillis(100))
                .put("t", Key.of("k"), bytes("v"), Duration.ofHours(1))
                .build()));

        long dropped = cluster.settled(a.drop("small"));
        cluster.tick(10);

        assertEquals(dropped, a.revision());
    }

    @Test
    void lock_info_describes_a_lock_while_it_is_held_and_is_empty_after_the_unlock() {
        LockHandle handle = cluster.settled(a.lock(LockRequest.exclusive("t", Key.of("k"))));
        assertEquals(cluster.settled(b.locks()).stream().findFirst(), cluster.settled(b.lockInfo(handle.lock())));

        cluster.settled(a.unlock(handle));

        assertEquals(Optional.empty(), cluster.settled(b.lockInfo(handle.lock())));
    }

    private long put(String key, String value) {
        return cluster.settled(a.put("t", Key.of(key), bytes(value)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static final class RecordingListener implements WatchListener {
        private final List<String> all = new ArrayList<>();

        @Override
        public void changed(long revision, List<RowEvent> events) {
            events.forEach(event -> all.add(event.kind() + " " + event.key()));
        }

        @Override
        public void compacted(long after, long to) {
            all.add("compacted");
        }
    }
}
