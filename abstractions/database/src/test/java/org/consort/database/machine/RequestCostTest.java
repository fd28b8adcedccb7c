package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;
import org.junit.jupiter.api.Test;

/**
 * Tests that a small request stays cheap in a large database. The tests measure the CPU time of their own thread, which
 * does not depend on the machine's load. Each limit is many times higher than the time that the requests need.
 */
class RequestCostTest {

    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final byte[] VALUE = {1};

    private final SingleMember cluster = new SingleMember();
    private final Database database = (Database) cluster.nodes.get(0).model.api();

    @Test
    void a_write_to_a_missing_table_does_not_read_the_other_tables() {
        repeat(1000, i -> database.create("a-table-with-a-name-that-is-as-long-as-that-of-a-tenant-" + i));

        assertCheap(() -> repeat(
                1000,
                i -> Outcome.of(database.put("missing-" + "x".repeat(40), key(i), VALUE))
                        .thenAccept(outcome ->
                                assertEquals(Optional.of(DatabaseError.NO_SUCH_TABLE), outcome.rejection()))));
    }

    @Test
    void if_unchanged_check_of_a_small_range_does_not_read_the_whole_history() {
        long since = fillHistory("rows");
        Transaction.Builder checks = Transaction.builder();
        for (int i = 0; i < 1000; i++) {
            checks.ifUnchanged("rows", KeyRange.prefix("other" + i), since);
        }

        assertCheap(() -> repeat(20, i -> database.submit(checks.build())));
    }

    @Test
    void too_many_large_range_checks_against_a_long_history_are_rejected() {
        fillHistory("checked");
        long since = fillHistory("rows");
        Transaction.Builder checks = Transaction.builder().ifUnchanged("checked", KeyRange.all(), since);
        cluster.settled(database.submit(checks.build()));
        for (int i = 0; i < 100; i++) {
            checks.ifUnchanged("checked", KeyRange.all(), since);
        }

        assertTrue(cluster.settled(Outcome.of(database.submit(checks.build()))).isRejected(DatabaseError.LIMIT));
    }

    @Test
    void dropping_an_empty_table_does_not_read_the_history_or_the_rows_and_locks_of_other_tables() {
        repeat(1000, i -> database.create("empty" + i));
        fillHistory("rows");
        repeat(15_000, i -> database.lock(LockRequest.exclusive("rows", key(i))));

        assertCheap(() -> repeat(1000, i -> database.drop("empty" + i)));
    }

    /** Creates the table and writes 50,000 rows to it. Returns the revision before the writes. */
    private long fillHistory(String table) {
        long before = cluster.settled(database.create(table));
        repeat(50, batch -> {
            Transaction.Builder rows = Transaction.builder();
            for (int i = 0; i < 1000; i++) {
                rows.put(table, key(1000 * batch + i), VALUE, Duration.ofHours(1));
            }
            return database.submit(rows.build());
        });
        return before;
    }

    private void repeat(int times, IntFunction<CompletableFuture<?>> request) {
        for (int i = 0; i < times; i++) {
            cluster.settled(request.apply(i));
        }
    }

    private static void assertCheap(Runnable requests) {
        long beforeNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        requests.run();
        Duration taken = Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beforeNanos);
        assertTrue(taken.compareTo(LIMIT) < 0, "the requests took " + taken.toMillis() + " ms of processor time");
    }

    private static Key key(int number) {
        return Key.of("k" + number);
    }

    /** A cluster with one member. Unlike {@link Cluster}, it does not save the state after each log entry. */
    private static final class SingleMember extends ModelCluster<ClusterNode<DatabaseStateMachine>> {

        SingleMember() {
            super(1);
            start();
        }

        @Override
        protected ClusterNode<DatabaseStateMachine> newNode(Member member) {
            return new ClusterNode<>(
                    this,
                    member,
                    group -> new DatabaseModel(group, 1, new HeapLimit(4 * Cluster.HEAP_BYTES)),
                    DatabaseStateMachine.class) {};
        }
    }
}
