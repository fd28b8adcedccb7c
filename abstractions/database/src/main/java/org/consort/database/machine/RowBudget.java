package org.consort.database.machine;

import org.consort.database.DatabaseError;
import org.consort.database.Transaction;
import org.consort.models.DeclinedException;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the work of one transaction, because the group waits for it. All members must count the same, so versions
 * that have left the history are free: members differ in how long they keep those.
 */
final class RowBudget {

    /** More than the history can have, so that one pass over a table always fits. */
    private static final int MOST_SKIPPED = 1 << 21;

    private final long floor;
    private int skipped;
    private int steps;
    private int rows;
    private long bytes;

    /** @param floor of the history */
    RowBudget(long floor) {
        this.floor = floor;
    }

    /** Counts a step or a comparison. */
    void step() {
        if (++steps > Transaction.MAX_STEPS) {
            throw new MalformedException("a transaction with too many steps");
        }
    }

    /** Returns the row at a revision, or null if there is none. Counts it, and the later versions and deletions on the way. */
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
        if (version != null && version.revision > floor && ++skipped > MOST_SKIPPED) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the ranges of the transaction pass more than " + MOST_SKIPPED
                            + " deleted or overwritten rows: use fewer ranges, or compact the history");
        }
    }

    /** Counts a row of a range. */
    void visit() {
        if (++rows > Transaction.MAX_RANGE_ROWS) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the ranges of the transaction have more than " + Transaction.MAX_RANGE_ROWS
                            + " rows: use smaller ranges in several transactions");
        }
    }

    /** Counts data that is returned to the caller. */
    void read(long more) {
        bytes += more;
        if (bytes > Transaction.MAX_BYTES) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "it reads more than " + Transaction.MAX_BYTES + " bytes: read the rest separately");
        }
    }
}
