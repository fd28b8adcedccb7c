package org.consort.database.machine;

import java.nio.ByteBuffer;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;

/**
 * Replicates the node's memory limits through the log. The size limits for the rows and the history are replicated
 * state, so that all members refuse the same writes. If the replicated limits differ from this node's, its next write
 * carries the new limits.
 *
 * @param bytes the configured limit for the rows, or {@link #FROM_BUDGET}
 */
record HeapLimit(long bytes) {

    static final long FROM_BUDGET = -1;

    /** Rounds the size of the locks and leases, so that the limit does not change with each of them. */
    private static final long STEP_BYTES = 256 << 10;

    boolean isFromBudget() {
        return bytes == FROM_BUDGET;
    }

    /**
     * Returns true if rows of this size take more than 90 % of an explicitly configured limit. Returns false if the
     * limit is derived from the memory budget, because the host monitors that limit itself.
     */
    boolean isNearlyReached(long rowBytes) {
        return bytes != FROM_BUDGET && rowBytes > bytes - bytes / 10;
    }

    /**
     * Returns the log entry for a request that may write rows. The entry also carries this node's limits if they differ
     * from the replicated limits.
     */
    ByteBuffer entry(ByteBuffer request, DatabaseStateMachine machine) {
        MemoryBudget budget = machine.context().memory();
        RowStore store = machine.state().store();
        long lockBytes = LockMemory.usedBytes(machine.state()) / STEP_BYTES * STEP_BYTES;
        long rowBytes = isFromBudget() ? Math.max(0, budget.stateLimitBytes() - lockBytes) : bytes;
        long historyBytes = Math.min(Limits.HISTORY_BYTES, MemoryShare.HISTORY.of(budget.groupBytes()));
        return rowBytes == store.limitBytes() && historyBytes == store.history().limitBytes()
                ? request
                : RequestCodec.withLimits(rowBytes, historyBytes, request);
    }
}
