package org.consort.objects;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;

/**
 * Reads a range of this node's replica lazily, in key order. All pages are from the revision of the first, as long as
 * the history has it. No snapshot stays open, because nobody closes an iterator. Not thread-safe.
 */
final class RowPages implements Iterator<Row> {

    private static final int PAGE_ROWS = 128;

    private final Table table;
    private final KeyRange range;
    private Iterator<Row> page = Collections.emptyIterator();
    private Optional<Key> from;
    private long revision = -1;

    /** Reads the first page. */
    RowPages(Table table, KeyRange range) {
        this.table = table;
        this.range = range;
        this.from = Optional.of(range.from());
        turnPage();
    }

    /** Reads the first row of a range in this node's replica. */
    static Optional<Row> first(Table table, KeyRange range) {
        return read(table, table.database()::snapshot, range, 1).stream().findFirst();
    }

    private static List<Row> read(Table table, Supplier<DatabaseSnapshot> open, KeyRange range, int limit) {
        Supplier<List<Row>> scan = () -> {
            try (DatabaseSnapshot snapshot = open.get()) {
                return snapshot.scan(table.name(), range, limit);
            } catch (RejectedException e) {
                if (e.errorCode() != DatabaseError.NO_SUCH_TABLE) {
                    throw e;
                }
                return List.of();
            }
        };
        return table.session().readLocally(scan, Deadline.forRequest());
    }

    private DatabaseSnapshot open() {
        DatabaseSnapshot snapshot;
        try {
            snapshot = revision < 0
                    ? table.database().snapshot()
                    : table.database().snapshotAt(revision);
        } catch (RejectedException | NotExecutedException isNotInTheHistory) {
            snapshot = table.database().snapshot();
        }
        revision = snapshot.revision();
        return snapshot;
    }

    private void turnPage() {
        List<Row> rows = read(table, this::open, new KeyRange(from.orElseThrow(), range.to()), PAGE_ROWS);
        from = rows.size() < PAGE_ROWS
                ? Optional.empty()
                : Optional.of(rows.get(PAGE_ROWS - 1).key().next()).filter(range::contains);
        page = rows.iterator();
    }

    @Override
    public boolean hasNext() {
        if (!page.hasNext() && from.isPresent()) {
            turnPage();
        }
        return page.hasNext();
    }

    @Override
    public Row next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }
}
