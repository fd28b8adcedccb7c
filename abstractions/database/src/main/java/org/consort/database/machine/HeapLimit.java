package org.consort.database.machine;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
                || allows(store, new Growth(store, new HashSet<>()).of(table, key, valueBytes), table);
    }

    /** The same for a transaction. Rows of deleted ranges count as if they stayed. */
    boolean allows(RowStore store, List<TransactionStep> steps) {
        // A transaction has no more than this.
        return store.heapBytes() + 2 * Transaction.MAX_BYTES <= bytes
                || allows(store, new Growth(store, new HashSet<>()).of(steps), onlyTable(steps));
    }

    /** The table that all steps use; an empty name if there are several. */
    private static String onlyTable(List<TransactionStep> steps) {
        List<String> tables = steps.stream()
                .map(step -> step instanceof TransactionStep.OnTable on ? on.table() : "")
                .distinct()
                .toList();
        return tables.size() == 1 ? tables.get(0) : "";
    }

    String refusal(RowStore store) {
        return "the rows of all tables use " + (store.heapBytes() >> 20)
                + " MiB of memory, and 'database.limit.bytes' on this node allows " + (bytes >> 20)
                + " MiB: delete rows, or give all members more memory";
    }

    private boolean allows(RowStore store, long growth, String name) {
        Table table = store.directory().get(name);
        return growth <= 0
                || store.heapBytes() + growth <= bytes
                || Limits.isReserved(name) && (table == null ? 0 : table.heapBytes()) + growth <= Limits.RESERVED_BYTES;
    }

    /**
     * An upper bound on the additional memory that steps take.
     *
     * @param replaced the rows that earlier steps have replaced or deleted. Each frees its memory only once
     */
    private record Growth(RowStore store, Set<Map.Entry<String, Key>> replaced) {

        long of(List<TransactionStep> steps) {
            long sum = 0;
            for (TransactionStep step : steps) {
                sum += of(step);
            }
            return sum;
        }

        private long of(TransactionStep step) {
            if (step instanceof TransactionStep.Put put) {
                return of(put.table(), put.key(), put.value().remaining());
            }
            if (step instanceof TransactionStep.Update update) {
                return update.value()
                        .map(value -> of(update.table(), update.key(), value.remaining()))
                        .orElse(0L);
            }
            if (step instanceof TransactionStep.Branch branch) {
                Growth otherwise = new Growth(store, new HashSet<>(replaced));
                long most = Math.max(of(branch.then()), otherwise.of(branch.otherwise()));
                replaced.addAll(otherwise.replaced);
                return most;
            }
            if (step instanceof TransactionStep.Enqueue enqueue) {
                return (long) enqueue.prefix().length()
                        + Transaction.SEQUENCE_BYTES
                        + enqueue.value().remaining()
                        + Limits.ROW_HEAP_BYTES;
            }
            if (step instanceof TransactionStep.Add add) {
                return of(add.table(), add.key(), Long.BYTES);
            }
            return step instanceof TransactionStep.Delete delete ? -freed(delete.table(), delete.key()) : 0;
        }

        long of(String table, Key key, int valueBytes) {
            return key.length() + valueBytes + Limits.ROW_HEAP_BYTES - freed(table, key);
        }

        private long freed(String table, Key key) {
            return SnapshotReads.get(store, table, key)
                    .filter(row -> replaced.add(Map.entry(table, key)))
                    .map(row -> (long) key.length() + row.value().remaining() + Limits.ROW_HEAP_BYTES)
                    .orElse(0L);
        }
    }
}
