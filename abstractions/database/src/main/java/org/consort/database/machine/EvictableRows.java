package org.consort.database.machine;

import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The rows that the database may delete to make room, and the choice among them. A table loses its least recently
 * written rows first. If memory is short, the table whose evictable rows take the most loses first, so that a large
 * cache does not empty a small one. Accessed only on the group's thread.
 */
final class EvictableRows {

    private static final Comparator<Table> LARGEST_FIRST = Comparator.<Table>comparingLong(
                    table -> -table.evictable.heapBytes)
            .thenComparingLong(table -> table.created);

    /** The tables that have evictable rows. */
    private final Set<Table> tables = new HashSet<>();

    private long heapBytes;

    /** The evictable rows of one table. */
    static final class OfTable {

        private static final Comparator<RowVersion> OLDEST_FIRST = (one, other) -> one.revision == other.revision
                ? Keyed.KEY_ORDER.compare(one.versions.key, other.versions.key)
                : Long.compare(one.revision, other.revision);

        private final TreeSet<RowVersion> rows = new TreeSet<>(OLDEST_FIRST);
        private long bytes;
        private long heapBytes;

        /** Returns the size of the rows, as quotas count it. */
        long bytes() {
            return bytes;
        }
    }

    /** Returns the memory that all evictable rows take. */
    long heapBytes() {
        return heapBytes;
    }

    void add(RowVersion row) {
        row.versions.table.evictable.rows.add(row);
        tables.add(row.versions.table);
        count(row, 1);
    }

    void remove(RowVersion row) {
        Table table = row.versions.table;
        table.evictable.rows.remove(row);
        if (table.evictable.rows.isEmpty()) {
            tables.remove(table);
        }
        count(row, -1);
    }

    private void count(RowVersion row, int sign) {
        OfTable table = row.versions.table.evictable;
        table.bytes += sign * row.bytes();
        table.heapBytes += sign * row.heapBytes();
        heapBytes += sign * row.heapBytes();
    }

    void forget(Table dropped) {
        heapBytes -= dropped.evictable.heapBytes;
        dropped.evictable.rows.clear();
        tables.remove(dropped);
    }

    /** The evictions of one log entry. They spare the rows that the entry has written. */
    final class Eviction {

        private final long at;
        private final Consumer<RowVersion> delete;
        private int left = Limits.EVICTED;

        /** @param delete deletes a row from the store, and so from this index */
        Eviction(long at, Consumer<RowVersion> delete) {
            this.at = at;
            this.delete = delete;
        }

        /** Evicts rows of a table until it is within its quota, and has no more than this many evictable rows. */
        void trim(Table table, int maxRows) {
            while ((table.evictable.rows.size() > maxRows || table.exceedsQuota()) && canEvictFrom(table)) {
                evictFrom(table);
            }
        }

        /** Evicts rows of any table until they have freed this much memory. */
        void free(long bytes) {
            if (bytes <= 0) {
                return;
            }
            long target = heapBytes - bytes;
            PriorityQueue<Table> candidates = new PriorityQueue<>(LARGEST_FIRST);
            candidates.addAll(tables);
            while (heapBytes > target && !candidates.isEmpty()) {
                Table largest = candidates.remove();
                if (canEvictFrom(largest)) {
                    evictFrom(largest);
                    candidates.add(largest);
                }
            }
        }

        private boolean canEvictFrom(Table table) {
            return left > 0 && !table.evictable.rows.isEmpty() && table.evictable.rows.first().revision < at;
        }

        private void evictFrom(Table table) {
            left--;
            delete.accept(table.evictable.rows.first());
        }
    }
}
