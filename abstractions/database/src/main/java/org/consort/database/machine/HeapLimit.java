package org.consort.database.machine;

import java.nio.ByteBuffer;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;

/**
 * Brings the memory budget into the log. The limits for the rows and the history are replicated state, so that all
 * members refuse the same writes. If they are out of date, the next write carries the new ones.
 *
 * @param bytes the configured limit for the rows, or {@link #FROM_BUDGET}
 */
record HeapLimit(long bytes) {

    static final long FROM_BUDGET = -1;

    /** Whether rows of this size take 90 % of a configured limit. The host watches a limit from the budget. */
    boolean isNearlyReached(long rowBytes) {
        return bytes != FROM_BUDGET && rowBytes > bytes - bytes / 10;
    }

    /** Returns the entry for a request that may write rows. */
    ByteBuffer entry(ByteBuffer request, DatabaseStateMachine machine) {
        MemoryBudget budget = machine.context().memory();
        RowStore store = machine.state().store();
        long rowBytes = bytes == FROM_BUDGET ? budget.stateLimitBytes() : bytes;
        long historyBytes = Math.min(Limits.HISTORY_BYTES, MemoryShare.HISTORY.of(budget.groupBytes()));
        return rowBytes == store.limitBytes() && historyBytes == store.history().limitBytes()
                ? request
                : RequestCodec.withLimits(rowBytes, historyBytes, request);
    }
}
