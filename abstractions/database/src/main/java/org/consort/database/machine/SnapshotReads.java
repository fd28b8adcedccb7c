package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.internal.ComputedList;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/** Reads versions of rows, on any thread, concurrently with the thread that writes. */
final class SnapshotReads {

    private static final int MAX_CONVERTED = 1024;

    private SnapshotReads() {}

    /**
     * Converts row versions to a list for a caller. A long list converts its elements lazily, because the converted
     * rows can take more memory than the store itself.
     */
    static <S, T> List<T> listOf(List<S> versions, Function<S, T> convert) {
        List<T> computed = ComputedList.map(versions, convert);
        return computed.size() > MAX_CONVERTED ? computed : List.copyOf(computed);
    }

    static Row row(RowVersion version) {
        return new Row(
                Key.of(version.versions.key),
                ByteBuffer.wrap(version.value),
                version.revision,
                version.created,
                version.number,
                version.lease(),
                Optional.ofNullable(version.writer));
    }

    /** Returns the current version of a row, or empty if the row or the table does not exist. */
    static Optional<Row> get(RowStore store, String table, Key key) {
        Table there = store.directory().get(table);
        if (there == null) {
            return Optional.empty();
        }
        byte[] bytes = key.bytes();
        while (true) {
            long revision = store.revision();
            RowVersions versions = there.versions(bytes);
            RowVersion row = versions == null ? null : versions.rowAt(revision);
            if (store.history().floor() <= revision) {
                return row == null ? Optional.empty() : Optional.of(row(row));
            }
            // The whole history was replaced during the lookup: try again.
        }
    }

    /**
     * Returns the current version of a row in a table that must exist.
     *
     * @throws DeclinedException if the table does not exist
     */
    static Optional<Row> find(RowStore store, String table, Key key) {
        return get(store, store.directory().find(table).name, key);
    }

    /** Counts the current rows of a range. A table that does not exist has none. */
    static long count(RowStore store, String table, KeyRange range) {
        try (Pinned snapshot = now(store)) {
            return snapshot.findRows(table)
                    .map(rows -> snapshot.count(rows, range))
                    .orElse(0L);
        }
    }

    /**
     * Checks the maximum number of rows of a scan.
     *
     * @throws IllegalArgumentException if it is less than 1
     */
    static void checkLimit(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("invalid scan limit " + limit + ": use at least 1");
        }
    }

    /** Returns a snapshot of the rows at the current revision. */
    static Pinned now(RowStore store) {
        while (true) {
            long revision = store.revision();
            WriteHistory.Pin pin = store.history().pin(revision);
            if (pin != null) {
                return new Pinned(store, pin);
            }
        }
    }

    /**
     * Returns a snapshot of the rows at a revision.
     *
     * @throws ConsortException if the revision is no longer kept, or this member has not reached it yet
     */
    static Pinned at(RowStore store, long revision) {
        if (revision > store.revision()) {
            throw new NotExecutedException(
                    Outcome.Reason.BUSY,
                    "revision " + revision + " has not arrived yet; this member is at revision " + store.revision()
                            + ": wait for it with linearizableSnapshot()");
        }
        WriteHistory.Pin pin =
                store.history().isForeign(revision) ? null : store.history().pin(revision);
        if (pin == null) {
            throw new RejectedException(DatabaseError.COMPACTED, compacted(store, revision));
        }
        return new Pinned(store, pin);
    }

    static String compacted(RowStore store, long revision) {
        if (store.history().isForeign(revision)) {
            return "revision " + revision
                    + " is not in this group's history, which may have been bootstrapped again or forced: read the current revision";
        }
        return "revision " + revision + " is no longer kept; the oldest revision is "
                + store.history().floor();
    }

    /** A snapshot that keeps its revision readable until it is closed. */
    static final class Pinned implements DatabaseSnapshot {
        private final RowStore store;
        private final WriteHistory.Pin pin;
        private final AtomicBoolean closed = new AtomicBoolean();

        private Pinned(RowStore store, WriteHistory.Pin pin) {
            this.store = store;
            this.pin = pin;
        }

        @Override
        public long revision() {
            return pin.revision();
        }

        @Override
        public Optional<Row> get(String table, Key key) {
            RowVersions versions = rows(table).get(key.bytes());
            RowVersion row = versions == null ? null : versions.rowAt(revision());
            return row == null ? Optional.empty() : Optional.of(row(row));
        }

        @Override
        public List<Row> scan(String table, KeyRange range, int limit) {
            checkLimit(limit);
            List<RowVersion> rows = new ArrayList<>();
            for (RowVersion row : rows(table)
                    .rowsAt(revision(), range.from().bytes(), range.to().map(Key::bytes))) {
                rows.add(row);
                if (rows.size() == limit) {
                    break;
                }
            }
            return listOf(rows, SnapshotReads::row);
        }

        @Override
        public long count(String table, KeyRange range) {
            return count(rows(table), range);
        }

        private long count(RowTree rows, KeyRange range) {
            return rows.countAt(revision(), range.from().bytes(), range.to().map(Key::bytes));
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                store.history().unpin(pin);
            }
        }

        private RowTree rows(String name) {
            if (closed.get()) {
                throw new IllegalStateException("the snapshot of revision " + revision() + " is closed");
            }
            return findRows(name).orElseThrow(() -> {
                DeclinedException why = store.directory().missing(name);
                return new RejectedException(why.reason(), why.detail());
            });
        }

        private Optional<RowTree> findRows(String name) {
            @Nullable Table table = find(name);
            if (table == null) {
                return Optional.empty();
            }
            RowTree rows = table.rows();
            return table.isReadableAt(revision()) ? Optional.of(rows) : Optional.empty();
        }

        /**
         * Finds the table with this name at the snapshot's revision. A dropped table moves from the directory to the
         * list of dropped tables and then to the pin, so the search follows the same order and cannot miss a table that
         * is being moved.
         */
        private @Nullable Table find(String name) {
            Table current = store.directory().get(name);
            if (current != null && current.created <= revision()) {
                return current;
            }
            for (Table dropped : store.droppedAfter(revision())) {
                if (dropped.created <= revision() && dropped.name.equals(name)) {
                    return dropped;
                }
            }
            return pin.keptTable(name);
        }
    }
}
