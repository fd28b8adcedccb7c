package org.consort.objects;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Registration;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;

/**
 * The {@linkplain EphemeralEntry ephemeral entries} of a session: the latest one for each key, until its removal has
 * succeeded. Watches their tables, and tells an entry when its row may be missing.
 */
final class EphemeralEntries {

    /** Guards this object and its rows. */
    private final Lock lock = new ReentrantLock();

    private final Map<String, TableRows> tables = new HashMap<>();

    private final class TableRows implements WatchListener {

        private final Map<Key, EphemeralRow> rows = new HashMap<>();
        private final Registration watch;

        TableRows(Table table) {
            this.watch = table.database().watch(Watch.of(table.name(), KeyRange.all()), this);
        }

        @Override
        public void changed(long revision, List<RowEvent> events) {
            locked(() -> events.stream()
                    .filter(event -> event.row().isEmpty())
                    .forEach(event -> Optional.ofNullable(rows.get(event.key())).ifPresent(EphemeralRow::restore)));
        }

        @Override
        public void compacted(long after, long to) {
            locked(() -> rows.values().forEach(EphemeralRow::restore));
        }
    }

    /** @param check runs before the row is written. It may block, and the write fails if it throws */
    EphemeralEntry put(Table table, Key key, byte[] value, Runnable check) {
        EphemeralRow row = new EphemeralRow(table.nonBlocking().fencedOnlyBy(table.fence()), key, value, check);
        locked(() -> {
            TableRows all = tables.computeIfAbsent(table.name(), name -> new TableRows(table));
            Optional.ofNullable(all.rows.put(key, row)).ifPresent(EphemeralRow::end);
            row.start();
        });
        return new EphemeralEntry(row);
    }

    /** Forgets the latest entry for a key. Must be called under the lock. */
    void remove(String table, Key key) {
        tables.computeIfPresent(table, (name, all) -> {
            all.rows.remove(key);
            if (all.rows.isEmpty()) {
                all.watch.close();
                return null;
            }
            return all;
        });
    }

    void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
