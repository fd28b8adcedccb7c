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
 * Reads the history for many watches, and passes each write on to those that it touches. The others cost nothing.
 * Writes that leave the history before they are read are reported as compacted. Callback thread.
 */
final class HistoryReader {

    static final int BATCH_SIZE = 256;
    private static final RowEvent.Kind[] KINDS = {RowEvent.Kind.PUT, RowEvent.Kind.DELETED, RowEvent.Kind.EXPIRED};

    /** A key of a table. */
    record Place(String table, byte[] key) {

        /** The first one after a table. */
        static Place after(String table) {
            return new Place(table + '\0', new byte[0]);
        }
    }

    /** A version loses its link to the previous one when it leaves the history. */
    private record Change(RowVersion version, @Nullable RowVersion previous) {

        Place place() {
            return new Place(version.versions.table.name, version.versions.key);
        }
    }

    /** The events of one write, sorted by their places. */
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

    /** The revision up to which everything was read. */
    private AtomicLong position = new AtomicLong();

    /** @param oldest the position before which it can't read */
    HistoryReader(ToLongFunction<WriteHistory> oldest) {
        this.oldest = oldest;
    }

    /**
     * Adds a watch. Returns false if it begins before the position.
     *
     * @param start the position, if there is no other watch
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

    /** Passes all watches on to another reader, if this one has caught up with it. */
    void moveTo(HistoryReader other) {
        if (position.get() >= other.position.get()) {
            watchers.values().forEach(watcher -> other.add(watcher, position.get()));
        }
    }

    /**
     * Reads on, but reports a limited number of writes, so that other callbacks run in between. Returns false if there
     * may be more.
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

    /** Passes a write on. Returns false if it touches no watch. */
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
        // If it was compacted in the meantime, events may be missing. The next step reports that.
        if (history.lastDropped() < commit.revision) {
            changes.sort(Comparator.comparing(Change::place, ORDER));
            Events events = new Events(
                    ComputedList.map(changes, Change::place), SnapshotReads.listOf(changes, HistoryReader::event));
            touched.forEach(watcher -> watcher.changed(commit.revision, events));
            position.set(commit.revision);
        }
        return !touched.isEmpty();
    }

    /** Notifies the watches that wait for a revision which a new timeline has skipped on the way to this one. */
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

    /** This member has adopted a state of this revision. */
    void adopt(long revision) {
        if (revision < position.get()) {
            skip(revision);
        }
    }

    /** Continues at another revision, and reports that. Watches that begin later miss nothing. */
    void skip(long to) {
        long begin = Math.max(position.get() + 1, to);
        position = new AtomicLong(to);
        watchers.values().forEach(watcher -> watcher.skip(position, begin));
    }
}
