package org.consort.database.machine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RangeResult;
import org.consort.database.Transaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that reading a range visits few rows besides those that it returns. To count the visits, the tests tamper with
 * rows without the table's knowledge: each tampered row that an operation visits changes its result.
 */
class RangeCostTest {

    private static final String T = "t";
    private static final int ROWS = 4000;
    private static final int FEW = 64;
    private static final byte[] VALUE = {1};
    private static final KeyRange INNER = KeyRange.of(Key.of(100), Key.of(ROWS - 100));

    private final Cluster cluster = new Cluster(1);
    private final Database database = cluster.at(0);
    private long filled;

    @BeforeEach
    void fill_table() {
        cluster.settled(database.create(T));
        Transaction.Builder rows = Transaction.builder();
        IntStream.range(0, ROWS).forEach(i -> rows.put(T, Key.of(i), VALUE));
        filled = run(rows).revision();
    }

    @Test
    void scan_of_a_snapshot_skips_deleted_rows() {
        deleteAndRevive(ROWS - 1);

        assertFew(read(snapshot -> snapshot.scan(T, KeyRange.all(), ROWS).size()));
    }

    @Test
    void scan_of_an_earlier_snapshot_skips_the_rows_that_were_deleted_before_it() {
        deleteAndRevive(ROWS - 1);

        assertFew(read(snapshot -> {
            cluster.settled(database.delete(T, Key.of(ROWS - 1)));
            return snapshot.scan(T, KeyRange.all(), ROWS).size();
        }));
    }

    @Test
    void scan_of_a_transaction_skips_deleted_rows() {
        deleteAndRevive(ROWS - 1);

        assertFew(range(Transaction.builder().scan(T, KeyRange.all(), ROWS))
                .rows()
                .size());
    }

    @Test
    void comparison_skips_deleted_rows() {
        deleteAndRevive(ROWS);
        Comparison isEmpty = Comparison.of(T, KeyRange.all()).version(Comparison.Operator.EQUAL, 0);

        CommitResult result =
                run(Transaction.builder().branch(List.of(isEmpty), Transaction.builder(), Transaction.builder()));

        assertEquals(List.of(true), result.branches());
    }

    @Test
    void count_of_a_snapshot_visits_only_the_ends_of_its_range() {
        hideRows();

        assertFew(ROWS - 200 - read(snapshot -> snapshot.count(T, INNER)));
    }

    @Test
    void scan_of_a_transaction_counts_the_rows_beyond_its_limit_without_visiting_them() {
        hideRows();

        assertFew(ROWS - 200 - range(Transaction.builder().scan(T, INNER, 10)).count());
        assertFew(ROWS
                - 200
                - range(Transaction.builder().scanAt(filled, T, INNER, 10)).count());
    }

    @Test
    void history_of_a_range_is_not_counted_while_the_limit_is_out_of_reach() {
        RowBudget budget = RowBudget.ordinary(store());

        budget.passHistory(
                () -> {
                    throw new AssertionError("the range was visited");
                },
                RowTree.NOW);
    }

    /** Deletes the first rows, and then makes them look present to whoever visits them. */
    private void deleteAndRevive(int count) {
        run(Transaction.builder().delete(T, KeyRange.of(Key.of(0), Key.of(count))));
        IntStream.range(0, count).mapToObj(this::versions).forEach(row -> row.head = requireNonNull(row.head).previous);
    }

    /** Makes all rows after the first 200 look absent to whoever visits them. */
    private void hideRows() {
        IntStream.range(200, ROWS).forEach(i -> versions(i).head = null);
    }

    private RowVersions versions(int row) {
        return requireNonNull(store().directory().find(T).versions(Key.of(row).bytes()));
    }

    private RowStore store() {
        return cluster.nodes.get(0).machine.state().store();
    }

    private long read(ToLongFunction<DatabaseSnapshot> query) {
        try (DatabaseSnapshot snapshot = database.snapshot()) {
            return query.applyAsLong(snapshot);
        }
    }

    private RangeResult range(Transaction.Builder steps) {
        return run(steps).ranges().get(0);
    }

    private CommitResult run(Transaction.Builder steps) {
        return cluster.settled(database.submit(steps.build()));
    }

    private static void assertFew(long visits) {
        assertTrue(visits >= 0 && visits <= FEW, visits + " rows were visited");
    }
}
