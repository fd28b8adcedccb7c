package org.consort.database.machine;

import java.util.List;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;

/**
 * Keeps the rows of all tables from taking more memory than a node can spare. It is checked where a write is submitted, not in the log, since members may differ
 * in their memory. So what is under way can exceed it a little.
 *
 * @param bytes the limit of this node
 */
record HeapLimit(long bytes) {

    /** Whether a row may be written, according to the state of this node. One that takes no more memory than before always may. */
    boolean allows(RowStore store, String table, Key key, int valueBytes) {
        return store.heapBytes() + key.length() + valueBytes + Limits.ROW_HEAP_BYTES <= bytes
                || allows(store, growth(store, table, key, valueBytes));
    }

    /** The same for a transaction. Rows of deleted ranges count as if they stayed. */
    boolean allows(RowStore store, List<TransactionStep> steps) {
        // A transaction has no more than this.
        return store.heapBytes() + 2 * Transaction.MAX_BYTES <= bytes || allows(store, growth(store, steps));
    }

    String refusal(RowStore store) {
        return "the rows of all tables use " + (store.heapBytes() >> 20)
                + " MiB of memory, and 'database.limit.bytes' on this node allows " + (bytes >> 20)
                + " MiB: delete rows, or give all members more memory";
    }

    private boolean allows(RowStore store, long growth) {
        return growth <= 0 || store.heapBytes() + growth <= bytes;
    }

    private static long growth(RowStore store, List<TransactionStep> steps) {
        return steps.stream().mapToLong(step -> growth(store, step)).sum();
    }

    private static long growth(RowStore store, TransactionStep step) {
        if (step instanceof TransactionStep.Put put) {
            return growth(store, put.table(), put.key(), put.value().remaining());
        }
        if (step instanceof TransactionStep.Update update) {
            return update.value()
                    .map(value -> growth(store, update.table(), update.key(), value.remaining()))
                    .orElse(0L);
        }
        if (step instanceof TransactionStep.Branch branch) {
            return Math.max(growth(store, branch.then()), growth(store, branch.otherwise()));
        }
        if (step instanceof TransactionStep.Add add) {
            return growth(store, add.table(), add.key(), Long.BYTES);
        }
        return step instanceof TransactionStep.Delete delete ? -heapBytes(store, delete.table(), delete.key()) : 0;
    }

    private static long growth(RowStore store, String table, Key key, int valueBytes) {
        return key.length() + valueBytes + Limits.ROW_HEAP_BYTES - heapBytes(store, table, key);
    }

    /** The memory that a row takes; 0 if it does not exist. */
    private static long heapBytes(RowStore store, String table, Key key) {
        return SnapshotReads.get(store, table, key)
                .map(row -> (long) key.length() + row.value().remaining() + Limits.ROW_HEAP_BYTES)
                .orElse(0L);
    }
}
