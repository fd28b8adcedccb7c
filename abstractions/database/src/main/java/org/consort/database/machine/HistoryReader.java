package org.consort.database.machine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.internal.ComputedList;
import org.consort.internal.IntervalTree;
import org.jspecify.annotations.Nullable;

/**
 * Reads the write history on behalf of many watches, and passes each write to the watches whose key range it touches. A
 * write costs nothing for the other watches. Writes that are dropped from the history before they are read are reported
 * as compacted. Runs on the callback thread.
 */
final class HistoryReader {

    static final int BATCH_SIZE = 256;
    private static final RowEvent.Kind[] KINDS = {RowEvent.Kind.PUT, RowEvent.Kind.DELETED, RowEvent.Kind.EXPIRED};

    /** A position in the key space of the database: a table name and a key. */
    record Place(String table, byte[] key) {

        /** Returns the first position that sorts after all keys of the table. */
        static Place after(String table) {
            return new Place(table + '\0', new byte[0]);
        }
    }

    /**
     * A row version together with its predecessor. The predecessor is stored here because a version loses its link to
     * it when the version is dropped from the history.
     */
    private record Change(RowVersion version, @Nullable RowVersion previous) {

        Place place() {
            return new Place(version.versions.table.name, version.versions.key);
        }
    }

    /** The events of one write, sorted by table and key. */
    record Events(List<Place> places, List<RowEvent> all) {

        List<RowEvent> between(Place from, Place to) {
            return SnapshotReads.listOf(all.subList(indexOf(from), indexOf(to)), event -> event);
        }

        private int indexOf(Place place) {
            int index = Collections.binarySearch(places, place, ORDER);
            return index < 0 ? ~index : index;
        }
    }

    private static final Comparator<Place> ORDER =
            Comparator.comparing(Place::table).thenComparing(Place::key, Arrays::compareUnsigned);

    private final ToLongFunction<WriteHistory> oldest;
    private final IntervalTree<Place, Watcher> watchers = new IntervalTree<>(ORDER);

    /** The revision up to which this reader has read the history of writes. */
    private AtomicLong position = new AtomicLong();

    /**
     * Creates a reader without watches.
     *
     * @param oldest returns the oldest position in the history from which this reader can still read
     */
    HistoryReader(ToLongFunction<WriteHistory> oldest) {
        this.oldest = oldest;
    }

    /**
     * Adds a watch. Returns false, without adding it, if the watch needs revisions that this reader has already passed.
     *
     * @param start the revision at which the reader is positioned if it has no other watch
     */
    boolean add(Watcher watcher, long start) {
        if (!watcher.isOpen()) {
            return true;
        }
        if (watchers.isEmpty()) {
            position.set(start);
        }
        if (watcher.watch().notifiedRevision() < position.get()) {
            return false;
        }
        watcher.follow(watchers, position);
        return true;
    }

    /** Moves all watches to another reader, if this reader has caught up with the other reader's position. */
    void moveTo(HistoryReader other) {
        if (position.get() >= other.position.get()) {
            watchers.values().forEach(watcher -> other.add(watcher, position.get()));
        }
    }

    /**
     * Continues to read the history, but reports at most one batch of writes, so that other callbacks can run in
     * between. Returns false if there may be more writes to read.
     */
    boolean read(RowStore store) {
        int reported = 0;
        while (reported < BATCH_SIZE && !watchers.isEmpty()) {
            long at = position.get();
            long present = store.revision();
            RowVersion commit = store.history().after(at);
            if (oldest.applyAsLong(store.history()) > at) {
                skip(store.history().floor());
            } else if (commit == null || commit.revision > present) {
                resetForeign(store.history(), present);
                position.set(Math.max(at, present));
                return true;
            } else if (report(commit, store.history())) {
                reported++;
            }
        }
        return watchers.isEmpty();
    }

    /** Passes a write to the watches that it touches. Returns false if it touches no watch. */
    private boolean report(RowVersion commit, WriteHistory history) {
        resetForeign(history, commit.revision);
        if (commit.kind == RowVersion.DROPPED_UNUSED) {
            position.set(commit.revision);
            return false;
        }
        if (commit.kind == RowVersion.DROPPED) {
            String table = commit.versions.table.name;
            watchers.find(new Place(table, new byte[0]), Place.after(table))
                    .forEach(watcher -> watcher.dropped(commit.revision));
            position.set(commit.revision);
            return true;
        }
        Set<Watcher> touched = new LinkedHashSet<>();
        List<Change> changes = new ArrayList<>();
        for (RowVersion version = commit; version != null; version = version.sibling) {
            Change change = new Change(version, version.previous);
            Place place = change.place();
            List<Watcher> there = watchers.find(place, place);
            if (!there.isEmpty()) {
                touched.addAll(there);
                changes.add(change);
            }
        }
        // If the write was compacted while it was being read, events may be missing, so deliver none. The next
        // iteration reports the compaction.
        if (history.lastDropped() < commit.revision) {
            changes.sort(Comparator.comparing(Change::place, ORDER));
            Events events = new Events(
                    ComputedList.map(changes, Change::place), SnapshotReads.listOf(changes, HistoryReader::event));
            touched.forEach(watcher -> watcher.changed(commit.revision, events));
            position.set(commit.revision);
        }
        return !touched.isEmpty();
    }

    /**
     * Resets the watches whose last revision belongs to an abandoned timeline, that is, lies in a range of revisions
     * that the history skips before it reaches {@code revision}.
     */
    private void resetForeign(WriteHistory history, long revision) {
        Long gap = history.skipped().ceilingKey(position.get());
        if (gap != null && gap < revision) {
            watchers.values().stream()
                    .filter(watcher -> history.isForeign(watcher.watch().notifiedRevision()))
                    .forEach(watcher -> watcher.dropped(revision));
        }
    }

    private static RowEvent event(Change change) {
        RowVersion version = change.version();
        Key key = Key.of(version.versions.key);
        return new RowEvent(
                key, version.isRow() ? RowEvent.Kind.PUT : KINDS[version.kind], row(version), row(change.previous()));
    }

    private static Optional<Row> row(@Nullable RowVersion version) {
        return version != null && version.isRow() ? Optional.of(SnapshotReads.row(version)) : Optional.empty();
    }

    /**
     * Handles the adoption of another member's state with the given revision. If that revision is before the reader's
     * position, the reader moves back to it.
     */
    void adopt(long revision) {
        if (revision < position.get()) {
            skip(revision);
        }
    }

    /**
     * Moves the reader to another revision, and reports the jump to the watches. Watches that start at a later revision
     * miss nothing.
     */
    void skip(long to) {
        long begin = Math.max(position.get() + 1, to);
        position = new AtomicLong(to);
        watchers.values().forEach(watcher -> watcher.skip(position, begin));
    }
}
