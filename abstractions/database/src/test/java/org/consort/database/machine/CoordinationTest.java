package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.internal.Utf8;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the database features that the distributed objects (locks, queues, leader elections) rely on. The cluster
 * compares the members' states after each log entry.
 */
class CoordinationTest {

    private static final Key K = Key.of("k");

    private final Cluster cluster = new Cluster(3);
    private final Database a = cluster.at(0);
    private final Database b = cluster.at(1);

    @BeforeEach
    void table() {
        cluster.settled(a.create("t"));
    }

    private CommitResult run(Database at, Transaction.Builder steps) {
        return cluster.settled(at.submit(steps.build()));
    }

    private Optional<String> claim(Database at) {
        return run(at, Transaction.builder().claim("t", K)).rows().get(0).map(Row::text);
    }

    @Test
    void queue_row_moves_to_the_back_after_two_members_crashed_while_claiming_it() {
        run(a, Transaction.builder().enqueue("t", K, Utf8.encode("bad")).enqueue("t", K, Utf8.encode("good")));
        for (int i = 0; i < 2; i++) {
            assertEquals(Optional.of("bad"), claim(cluster.at(1)));
            cluster.join();
            cluster.crash(1);
        }

        assertEquals(Optional.of("good"), claim(cluster.at(2)));
        assertEquals(Optional.of("bad"), claim(a));
        assertEquals(Optional.empty(), claim(a));
    }

    @Test
    void semaphore_permits_are_granted_in_request_order_and_do_not_block_writes() {
        List<CompletableFuture<LockHandle>> permits = Stream.of(b, b, a, a, a)
                .map(at -> at.acquirePermit("t", K, 2, Optional.empty()))
                .toList();
        cluster.settled(a.put("t", K, new byte[0]));
        assertFalse(permits.get(2).isDone());
        cluster.join();
        cluster.crash(1);
        cluster.settled(a.delete("t", K));

        assertEquals(
                List.of(true, true, true, true, false),
                permits.stream().map(CompletableFuture::isDone).toList());
    }

    @Test
    void lock_request_cancelled_just_before_the_model_bundle_is_replaced_does_not_leak_the_lock() {
        LockHandle held = cluster.settled(a.lock(LockRequest.exclusive("t", K)));
        CompletableFuture<LockHandle> unwanted = b.lock(LockRequest.exclusive("t", K));
        cluster.settle();
        cluster.nodes.get(1).rejects = true;
        unwanted.cancel(false);
        cluster.settled(a.unlock(held));
        cluster.replace(1, node -> {});
        cluster.settle();

        assertEquals(List.of(), cluster.settled(a.locks()));
    }

    @Test
    void dropping_a_table_affects_only_the_watches_and_range_checks_of_that_table() {
        cluster.settled(a.create("gone"));
        long since = a.revision();
        run(a, Transaction.builder().put("t", K, new byte[0]).put("gone", K, new byte[0]));
        cluster.settled(a.drop("gone"));
        cluster.settled(a.create("gone"));
        cluster.join();
        List<String> events = new ArrayList<>();
        for (String table : List.of("t", "gone")) {
            cluster.at(3).watch(Watch.from(since, table, KeyRange.all()), new WatchListener() {
                @Override
                public void changed(long revision, List<RowEvent> rows) {
                    events.add(table + " changed");
                }

                @Override
                public void compacted(long after, long to) {
                    events.add(table + " compacted");
                }
            });
        }

        run(a, Transaction.builder().ifUnchanged("t", KeyRange.all(), since + 1));
        assertEquals(List.of("t changed", "gone changed", "gone compacted"), events);
        Transaction stale = Transaction.builder()
                .ifUnchanged("gone", KeyRange.all(), since + 1)
                .build();
        assertTrue(cluster.settled(Outcome.of(a.submit(stale))).isRejected(DatabaseError.CONFLICT));
        cluster.settled(a.compact(since + 1));
        cluster.settled(a.compact(a.revision()));
    }

    @Test
    void leader_election_table_stays_usable_after_the_application_exhausts_tables_locks_and_memory() {
        Cluster alone = new Cluster(1);
        Cluster.Node node = alone.nodes.get(0);
        IntStream.range(0, Limits.TABLES).forEach(i -> node.entry(RequestCodec.create("t" + i, 1L << 30)));
        IntStream.range(0, Limits.LOCKS)
                .forEach(i -> node.entry(
                        RequestCodec.lock(0, LockRequest.exclusive("t0", Key.of(i)), LockHold.Purpose.USER, 0)));
        IntStream.range(0, 16).forEach(i -> node.entry(RequestCodec.put("t1", Key.of(i), new byte[1 << 20])));
        Database full = alone.at(0);
        Stream.of(full.create("more"), full.lock(LockRequest.exclusive("t2", K)), full.put("t2", K, new byte[0]))
                .forEach(request ->
                        assertFalse(alone.settled(Outcome.of(request)).isDone()));

        alone.settled(full.create("objects.leaders"));
        LockHandle lock = alone.settled(full.lock(LockRequest.exclusive("objects.leaders", K)));
        alone.settled(full.submit(Transaction.builder()
                .put("objects.leaders", K, new byte[8])
                .withLock(lock)
                .build()));
        assertTrue(alone.settled(Outcome.of(full.put("objects.leaders", Key.of("large"), new byte[1 << 20])))
                .isRejected(DatabaseError.QUOTA));
    }

    @Test
    void locks_on_long_keys_cannot_fill_the_heap() {
        Cluster.Node node = cluster.nodes.get(0);
        for (int i = 0; i < Limits.LOCKS; i++) {
            Key key = Key.of(ByteBuffer.allocate(1000).putInt(i).array());
            node.entry(RequestCodec.lock(0, LockRequest.exclusive("t", key), LockHold.Purpose.USER, 0));
        }

        assertEquals(Limits.SCOPES / 16, node.machine.state().locks().all().size());
    }

    @Test
    void fencing_tokens_jump_ahead_on_a_new_timeline_even_if_its_clock_is_behind() {
        long before = ExtendedDatabase.of(a).tokenBase();
        cluster.changeTimeline();

        assertTrue(
                cluster.settled(a.lock(LockRequest.exclusive("t", K))).token().index() > before + 1_000_000_000);
    }

    @Test
    void newly_bootstrapped_group_rejects_revisions_from_the_previous_group() {
        long old = cluster.settled(a.put("t", K, new byte[1]));
        Cluster next = new Cluster(1, 1_000);
        next.settled(next.at(0).create("t"));
        long written = next.settled(next.at(0).put("t", K, new byte[2]));
        next.join();
        Database joiner = next.at(1);

        assertTrue(next.settled(Outcome.of(joiner.putIfRevision("t", K, old, new byte[3])))
                .isRejected(DatabaseError.CONFLICT));
        assertEquals(written, joiner.get("t", K).orElseThrow().revision());
        Transaction unchanged = Transaction.builder()
                .ifUnchanged("t", KeyRange.prefix("other"), old)
                .build();
        assertTrue(next.settled(Outcome.of(joiner.submit(unchanged))).isRejected(DatabaseError.CONFLICT));
        Transaction scan =
                Transaction.builder().scanAt(old, "t", KeyRange.all(), 1).build();
        assertTrue(next.settled(Outcome.of(joiner.submit(scan))).isRejected(DatabaseError.COMPACTED));
        assertThrows(RejectedException.class, () -> joiner.snapshotAt(old));
        assertEquals(List.of("compacted"), eventsFrom(next, old + 1));
        assertEquals(List.of("changed"), eventsFrom(next, 1));
    }

    @Test
    void new_timeline_keeps_its_history_but_skips_revisions_that_may_have_been_lost() {
        long kept = cluster.settled(a.put("t", K, new byte[1]));
        long lost = kept + 1;
        List<String> early = eventsFrom(cluster, lost + 1);
        cluster.changeTimeline();
        cluster.settled(a.putIfRevision("t", K, kept, new byte[2]));

        assertEquals(List.of("changed"), eventsFrom(cluster, kept + 1));
        assertEquals(List.of("compacted"), eventsFrom(cluster, lost + 1));
        assertEquals(List.of("compacted"), early);
    }

    private static List<String> eventsFrom(Cluster of, long first) {
        List<String> heard = new ArrayList<>();
        of.at(1).watch(Watch.from(first, "t", KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                heard.add("changed");
            }

            @Override
            public void compacted(long after, long to) {
                heard.add("compacted");
            }
        });
        of.settle();
        return heard;
    }
}
