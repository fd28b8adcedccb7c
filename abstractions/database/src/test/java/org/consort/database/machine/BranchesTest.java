package org.consort.database.machine;

import static org.consort.database.Comparison.Operator.EQUAL;
import static org.consort.database.Comparison.Operator.GREATER;
import static org.consort.database.Comparison.Operator.LESS;
import static org.consort.database.Comparison.Operator.NOT_EQUAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RangeResult;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests conditional branches and scans in transactions, and the metadata of rows. */
class BranchesTest {

    private static final String T = "t";
    private static final Key A = Key.of("a");
    private static final Key B = Key.of("b");
    private static final Key C = Key.of("c");
    private static final byte[] ONE = {1};
    private static final byte[] TWO = {2};

    private final Cluster cluster = new Cluster(2);
    private final Database database = cluster.at(0);

    @BeforeEach
    void create_a_table() {
        cluster.settled(database.create(T));
    }

    @Test
    void row_keeps_its_create_revision_and_version_count_until_it_is_deleted() {
        long created = cluster.settled(database.put(T, A, ONE));
        long written = run(Transaction.builder().put(T, A, ONE).put(T, A, TWO)).revision();
        cluster.settled(database.compact(written));
        cluster.join();
        cluster.settle();
        assertEquals(
                Optional.of(new Row(
                        A,
                        ByteBuffer.wrap(TWO),
                        written,
                        created,
                        2,
                        0,
                        Optional.of(cluster.nodes.get(0).member.id()))),
                cluster.at(2).get(T, A));

        cluster.settled(database.delete(T, A));
        long again = cluster.settled(database.put(T, A, ONE));

        assertEquals(
                Optional.of(new Row(
                        A,
                        ByteBuffer.wrap(ONE),
                        again,
                        again,
                        1,
                        0,
                        Optional.of(cluster.nodes.get(0).member.id()))),
                database.get(T, A));
    }

    @Test
    void exactly_one_concurrent_writer_takes_the_then_branch_and_none_is_rejected() {
        Transaction claim = Transaction.builder()
                .branch(
                        List.of(Comparison.of(T, A).version(EQUAL, 0)),
                        Transaction.builder().put(T, A, ONE),
                        Transaction.builder().get(T, A))
                .build();
        List<CompletableFuture<CommitResult>> all = IntStream.range(0, 32)
                .mapToObj(i -> cluster.at(i % 2).submit(claim))
                .toList();
        List<CommitResult> results = all.stream().map(cluster::settled).toList();

        assertEquals(
                1, results.stream().filter(result -> result.branches().get(0)).count());
        assertEquals(
                31,
                results.stream()
                        .filter(result -> result.rows().equals(List.of(database.get(T, A))))
                        .count());
        results.forEach(result -> assertEquals(database.revision(), result.databaseRevision()));
    }

    @Test
    void comparison_on_a_key_range_is_true_only_if_every_row_in_the_range_satisfies_it() {
        long first = cluster.settled(database.put(T, A, ONE));
        long second = run(Transaction.builder().put(T, A, ONE).put(T, B, new byte[] {-1}))
                .revision();
        Comparison.Builder all = Comparison.of(T, KeyRange.all());

        assertTrue(holds(all.revision(EQUAL, second)));
        assertTrue(holds(all.createRevision(GREATER, first - 1)));
        assertFalse(holds(all.createRevision(GREATER, first)));
        assertFalse(holds(all.version(LESS, 2)));
        assertTrue(holds(all.lease(NOT_EQUAL, 7)));
        assertTrue(holds(all.value(GREATER, new byte[] {0})), "bytes are unsigned");
    }

    @Test
    void missing_row_has_revision_and_version_zero_and_fails_all_value_comparisons() {
        assertTrue(holds(Comparison.of(T, A).createRevision(EQUAL, 0)));
        assertTrue(holds(Comparison.of(T, A).version(LESS, 1)));
        assertFalse(holds(Comparison.of(T, A).value(EQUAL, new byte[0])));
        assertFalse(holds(Comparison.of(T, A).value(NOT_EQUAL, ONE)));
    }

    @Test
    void nested_conditions_are_evaluated_against_the_state_before_the_transaction() {
        List<Comparison> isAbsent = List.of(Comparison.of(T, A).version(EQUAL, 0));
        List<Comparison> exists = List.of(Comparison.of(T, B).version(GREATER, 0));
        Transaction.Builder inner = Transaction.builder()
                .put(T, A, ONE)
                .branch(isAbsent, Transaction.builder().put(T, C, ONE), Transaction.builder());

        CommitResult result =
                run(Transaction.builder().branch(exists, Transaction.builder().put(T, B, ONE), inner));

        assertEquals(List.of(false, true), result.branches());
        assertEquals(
                List.of(A, C),
                keys(run(Transaction.builder().scan(T, KeyRange.all(), 9))
                        .ranges()
                        .get(0)));
    }

    @Test
    void scans_and_range_deletes_see_earlier_steps_of_the_same_transaction() {
        long before = run(Transaction.builder().put(T, A, ONE).put(T, C, ONE).put(T, Key.of("d"), ONE))
                .revision();

        List<RangeResult> ranges = run(Transaction.builder()
                        .delete(T, A)
                        .put(T, B, TWO)
                        .put(T, C, TWO)
                        .scan(T, KeyRange.all(), 2)
                        .delete(T, KeyRange.of("a", "d"))
                        .scan(T, KeyRange.all(), 0)
                        .scanAt(before, T, KeyRange.all(), 1))
                .ranges();

        assertEquals(
                List.of(3L, 2L, 1L, 3L), ranges.stream().map(RangeResult::count).toList());
        assertEquals(
                List.of(List.of(B, C), List.of(), List.of(), List.of(A)),
                ranges.stream().map(BranchesTest::keys).toList());
        try (DatabaseSnapshot earlier = database.snapshotAt(before)) {
            assertEquals(3, earlier.count(T, KeyRange.all()));
        }
    }

    @Test
    void failing_step_in_a_branch_aborts_the_whole_transaction() {
        long first = cluster.settled(database.put(T, C, ONE));
        long last = cluster.settled(database.put(T, C, ONE));
        cluster.settled(database.compact(last));

        assertRejected(
                DatabaseError.CONFLICT, Transaction.builder().update(T, B, Optional.empty(), OptionalLong.empty()));
        assertRejected(DatabaseError.COMPACTED, Transaction.builder().scanAt(first, T, KeyRange.all(), 1));
        assertRejected(DatabaseError.FUTURE_REVISION, Transaction.builder().scanAt(last + 1, T, KeyRange.all(), 1));
        assertRejected(DatabaseError.NO_SUCH_LEASE, Transaction.builder().putWithLease(T, B, ONE, 7));
    }

    @Test
    void nested_branches_count_towards_the_depth_and_size_limits_of_a_transaction() {
        Transaction.Builder deep = Transaction.builder();
        Transaction.Builder wide = Transaction.builder();
        for (int depth = 0; depth < Transaction.MAX_DEPTH; depth++) {
            deep = Transaction.builder().branch(List.of(), deep, Transaction.builder());
            wide = Transaction.builder().branch(List.of(), wide, wide);
        }

        assertEquals(Transaction.MAX_DEPTH, run(deep).branches().size());
        assertThrows(
                IllegalArgumentException.class,
                Transaction.builder().branch(List.of(), deep, Transaction.builder())::build);
        assertThrows(IllegalArgumentException.class, wide::build);
    }

    @Test
    void transaction_whose_scans_visit_more_rows_than_the_limit_is_rejected() {
        Transaction.Builder rows = Transaction.builder();
        IntStream.range(0, 512).forEach(i -> rows.put(T, Key.of(i), ONE));
        run(rows);
        Transaction.Builder scans = Transaction.builder();
        IntStream.rangeClosed(0, Transaction.MAX_RANGE_ROWS / 512).forEach(i -> scans.scan(T, KeyRange.all(), 0));

        assertRejected(DatabaseError.LIMIT, scans);
    }

    @Test
    void deleted_rows_count_towards_the_scan_limit_until_they_are_compacted() {
        Transaction.Builder rows = Transaction.builder();
        IntStream.range(0, 2048).forEach(i -> rows.put(T, Key.of(i), ONE));
        run(rows);
        run(Transaction.builder().delete(T, KeyRange.all()));
        Transaction.Builder scans = Transaction.builder();
        IntStream.rangeClosed(0, 1024).forEach(i -> scans.scan(T, KeyRange.all(), 0));

        assertRejected(DatabaseError.LIMIT, scans);
        // This member keeps the deleted rows for its open snapshot, but it must accept the transaction just as the
        // other members do.
        try (DatabaseSnapshot held = database.snapshotAt(database.revision() - 1)) {
            cluster.settled(database.compact(database.revision()));
            assertEquals(1025, run(scans).ranges().size());
            assertEquals(2048, held.count(T, KeyRange.all()));
        }
    }

    @Test
    void limit_on_the_history_of_ranges_is_exact_for_each_kind_of_step() {
        Transaction.Builder rows = Transaction.builder();
        IntStream.rangeClosed(0, 2048).forEach(i -> rows.put(T, Key.of(i), ONE));
        long filled = run(rows).revision();
        run(Transaction.builder().delete(T, KeyRange.of(Key.of(0), Key.of(2048))));
        run(Transaction.builder().put(T, Key.of(5000), ONE));
        run(Transaction.builder().delete(T, Key.of(5000)));
        KeyRange first = KeyRange.only(Key.of(0));
        // The comparison fails at row 2,048, so it does not reach row 5,000.
        List<Comparison> isEmpty = List.of(Comparison.of(T, KeyRange.all()).version(Comparison.Operator.EQUAL, 0));
        Supplier<Transaction.Builder> atLimit = () -> {
            Transaction.Builder steps =
                    Transaction.builder().branch(isEmpty, Transaction.builder(), Transaction.builder());
            IntStream.range(1, 1024).forEach(i -> steps.scan(T, KeyRange.of(Key.of(0), Key.of(5000)), 1));
            return steps;
        };

        run(atLimit.get());
        assertRejected(DatabaseError.LIMIT, atLimit.get().scan(T, first, 0));
        assertRejected(DatabaseError.LIMIT, atLimit.get().scanAt(filled, T, first, 0));
        assertRejected(DatabaseError.LIMIT, atLimit.get().delete(T, first));
        run(atLimit.get().put(T, Key.of(0), ONE).scan(T, first, 0));
    }

    @Test
    void submit_large_raises_the_limit_of_visited_rows_by_three_times_the_rows_in_the_database() {
        Transaction.Builder rows = Transaction.builder();
        IntStream.range(0, 512).forEach(i -> rows.put(T, Key.of(i), ONE));
        run(rows);
        Transaction.Builder scans = Transaction.builder();
        IntStream.range(0, Transaction.MAX_RANGE_ROWS / 512 + 3).forEach(i -> scans.scan(T, KeyRange.all(), 512));

        assertEquals(
                all().rows(),
                cluster.settled(ExtendedDatabase.of(database).submitLarge(scans.build()))
                        .ranges()
                        .get(0)
                        .rows());
        assertEquals(
                Optional.of(DatabaseError.LIMIT),
                cluster.settled(Outcome.of(ExtendedDatabase.of(database)
                                .submitLarge(scans.delete(T, KeyRange.all()).build())))
                        .rejection());
    }

    @Test
    void range_deletes_puts_and_reads_in_one_transaction_see_each_others_effects() {
        Random random = new Random(1);
        TreeSet<Key> expected = new TreeSet<>();
        for (int round = 0; round < 100; round++) {
            Transaction.Builder steps = Transaction.builder();
            List<Long> counts = new ArrayList<>();
            List<Boolean> found = new ArrayList<>();
            List<Key> scanned = new ArrayList<>();
            for (int step = 0; step < 16; step++) {
                int number = random.nextInt(24);
                Key key = Key.of(number);
                steps.get(T, key);
                found.add(expected.contains(key));
                steps.scan(T, KeyRange.from(key), 3);
                counts.add((long) expected.tailSet(key).size());
                scanned.addAll(expected.tailSet(key).stream().limit(3).toList());
                if (round % 2 == 0 || random.nextBoolean()) {
                    steps.put(T, key, ONE);
                    expected.add(key);
                } else {
                    Key end = Key.of(number + 1L + random.nextInt(8));
                    steps.delete(T, KeyRange.of(key, end));
                    counts.add((long) expected.subSet(key, end).size());
                    expected.subSet(key, end).clear();
                }
            }
            CommitResult result = run(steps);
            assertEquals(
                    counts, result.ranges().stream().map(RangeResult::count).toList());
            assertEquals(found, result.rows().stream().map(Optional::isPresent).toList());
            assertEquals(
                    scanned,
                    result.ranges().stream()
                            .flatMap(range -> keys(range).stream())
                            .toList());
            assertEquals(List.copyOf(expected), keys(all()));
        }
    }

    @Test
    void range_delete_frees_quota_for_a_put_in_the_same_transaction() {
        run(Transaction.builder().put(T, A, ONE));
        cluster.settled(database.setQuota(T, 1));

        run(Transaction.builder().delete(T, KeyRange.all()).put(T, B, ONE));
        assertRejected(
                DatabaseError.QUOTA,
                Transaction.builder().delete(T, KeyRange.from(B)).put(T, B, TWO));
    }

    private void assertRejected(DatabaseError error, Transaction.Builder failing) {
        Transaction whole = Transaction.builder()
                .put(T, A, ONE)
                .branch(List.of(), failing, Transaction.builder())
                .build();
        assertEquals(
                Optional.of(error),
                cluster.settled(Outcome.of(database.submit(whole))).rejection());
        assertEquals(Optional.empty(), database.get(T, A));
    }

    private RangeResult all() {
        return run(Transaction.builder().scan(T, KeyRange.all(), Integer.MAX_VALUE))
                .ranges()
                .get(0);
    }

    private boolean holds(Comparison condition) {
        return run(Transaction.builder().branch(List.of(condition), Transaction.builder(), Transaction.builder()))
                .branches()
                .get(0);
    }

    private CommitResult run(Transaction.Builder steps) {
        return cluster.settled(database.submit(steps.build()));
    }

    private static List<Key> keys(RangeResult range) {
        return range.rows().stream().map(Row::key).toList();
    }
}
