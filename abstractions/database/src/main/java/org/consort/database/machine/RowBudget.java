package org.consort.database.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.consort.database.DatabaseError;
import org.consort.database.Transaction;
import org.consort.models.DeclinedException;
import org.consort.spi.MalformedException;

/**
 * Limits the work of one transaction, because the whole group waits while it runs. All members must arrive at the same
 * count. Versions that have been dropped from the history are therefore not counted, because members keep them for
 * different lengths of time.
 *
 * <p>A range is charged for all its rows and its history, although a scan usually visits only a few of them. The charge
 * decides whether the transaction is rejected, so it must not depend on the shape of a member's {@link RowTree}.
 */
final class RowBudget {

    /**
     * The maximum number of old versions that a transaction may skip. The history can hold more than this only after a
     * large transaction.
     */
    private static final int MAX_SKIPPED = 1 << 21;

    /** How often a large transaction may visit all rows: once each to compare, to read and to delete them. */
    private static final int PASSES = 3;

    private static final int CHEAP_BYTES = 16 << 10;

    private final long floor;
    private final long historyVersions;
    private final long maxRows;
    private final long maxSkipped;
    private final long maxBytes;
    /** The charges for the history of ranges that have not been added to {@link #skipped} yet. */
    private final List<LongSupplier> uncounted = new ArrayList<>();

    private long skipped;
    private int steps;
    private long rows;
    private long bytes;

    private RowBudget(RowStore store, long maxRows, long maxSkipped, long maxBytes) {
        this.floor = store.history().floor();
        this.historyVersions = store.history().versionCount();
        this.maxRows = maxRows;
        this.maxSkipped = maxSkipped;
        this.maxBytes = maxBytes;
    }

    static RowBudget ordinary(RowStore store) {
        return new RowBudget(store, Transaction.MAX_RANGE_ROWS, MAX_SKIPPED, Transaction.MAX_BYTES);
    }

    /**
     * Returns the budget for a large transaction. It has no limit on the bytes read, because the result refers to the
     * stored values instead of copying them.
     */
    static RowBudget large(RowStore store) {
        long rows =
                store.directory().tables().stream().mapToLong(Table::rowCount).sum();
        return new RowBudget(
                store,
                Transaction.MAX_RANGE_ROWS + PASSES * rows,
                MAX_SKIPPED + PASSES * (store.limitBytes() / Limits.ROW_HEAP_BYTES),
                Long.MAX_VALUE);
    }

    /** Counts one step or comparison of the transaction, and throws if the transaction has too many. */
    void step() {
        if (++steps > Transaction.MAX_STEPS) {
            throw new MalformedException("a transaction with too many steps");
        }
    }

    /** Charges the newer versions and deletion markers that a reader of a range at a revision has to skip. */
    void passHistory(Iterable<RowVersions> range, long revision) {
        passHistory(range, revision, List.of());
    }

    /**
     * Like {@link #passHistory(Iterable, long)}, but leaves out some rows of the range.
     *
     * @param exempt the rows that the transaction reads from its own writes
     */
    void passHistory(Iterable<RowVersions> range, long revision, List<RowVersions> exempt) {
        uncounted.add(() -> skippedIn(range, revision) - skippedIn(exempt, revision));
        checkSkipped();
    }

    private long skippedIn(Iterable<RowVersions> range, long revision) {
        long count = 0;
        for (RowVersions versions : range) {
            RowVersion version = versions.head;
            while (version != null && version.revision > revision) {
                count++;
                version = version.previous;
            }
            if (version != null && !version.isRow() && version.revision > floor) {
                count++;
            }
        }
        return count;
    }

    /** Counts an item of the history that the transaction has to look at. */
    void pass() {
        skipped++;
        checkSkipped();
    }

    private void checkSkipped() {
        // Counting the history of a range visits all its rows. No range has more versions than the whole history, so
        // the count can wait until that bound reaches the limit.
        if (skipped + uncounted.size() * historyVersions > maxSkipped) {
            uncounted.forEach(charge -> skipped += charge.getAsLong());
            uncounted.clear();
        }
        if (skipped > maxSkipped) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the ranges of the transaction pass more than " + maxSkipped
                            + " writes of the history: use fewer ranges, or compact the history");
        }
    }

    /** Counts rows of a key range, and rejects the transaction if it exceeds the row limit. */
    void visit(long more) {
        rows += more;
        if (rows > maxRows) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the ranges of the transaction have more than " + maxRows
                            + " rows: use smaller ranges in several transactions");
        }
    }

    /** Returns true if the result is small enough to be copied into a response. */
    boolean isCheapToCopy() {
        return bytes + rows * Limits.ROW_HEAP_BYTES <= CHEAP_BYTES;
    }

    /**
     * Counts bytes that the transaction returns to its caller, and rejects the transaction if it exceeds the byte
     * limit.
     */
    void read(long more) {
        bytes += more;
        if (bytes > maxBytes) {
            throw new DeclinedException(
                    DatabaseError.LIMIT, "it reads more than " + maxBytes + " bytes: read the rest separately");
        }
    }
}
