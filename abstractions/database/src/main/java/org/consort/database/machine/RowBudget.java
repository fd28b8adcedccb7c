package org.consort.database.machine;

import org.consort.database.DatabaseError;
import org.consort.database.Transaction;
import org.consort.models.DeclinedException;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the work of one transaction, because the whole group waits while it runs. All members must arrive at the same
 * count. Versions that have been dropped from the history are therefore not counted, because members keep them for
 * different lengths of time.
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
    private final long maxRows;
    private final long maxSkipped;
    private final long maxBytes;
    private long skipped;
    private int steps;
    private long rows;
    private long bytes;

    private RowBudget(RowStore store, long maxRows, long maxSkipped, long maxBytes) {
        this.floor = store.history().floor();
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

    /**
     * Returns the row at a revision, or null if there is none. Charges the row to the budget, as well as any newer
     * versions and deletion markers that had to be skipped.
     */
    @Nullable
    RowVersion rowAt(RowVersions versions, long revision) {
        RowVersion version = versions.head;
        while (version != null && version.revision > revision) {
            skip(version);
            version = version.previous;
        }
        if (version != null && version.isRow()) {
            visit();
            return version;
        }
        skip(version);
        return null;
    }

    private void skip(@Nullable RowVersion version) {
        if (version != null && version.revision > floor) {
            pass();
        }
    }

    /** Counts an item of the history that the transaction has to look at. */
    void pass() {
        if (++skipped > maxSkipped) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the ranges of the transaction pass more than " + maxSkipped
                            + " writes of the history: use fewer ranges, or compact the history");
        }
    }

    /**
     * Counts one row that the transaction visits in a key range, and rejects the transaction if it exceeds the row
     * limit.
     */
    void visit() {
        if (++rows > maxRows) {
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
