package org.consort.database.machine;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Registration;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.database.machine.HistoryReader.Place;
import org.consort.internal.IntervalTree;
import org.consort.spi.model.WatchCursor;

/** One registered watch and its listener. All methods except {@link #close} run on the callback thread. */
final class Watcher {

    private final Watch watch;
    private final WatchListener listener;
    private final LocalRegistry registry;
    private final Place from;
    private final Place to;
    private Registration place = () -> {};
    private volatile boolean closed;

    Watcher(Watch watch, WatchListener listener, LocalRegistry registry) {
        this.watch = watch;
        this.listener = listener;
        this.registry = registry;
        this.from = new Place(watch.table(), watch.range().from().bytes());
        this.to = watch.range()
                .to()
                .map(key -> new Place(watch.table(), key.bytes()))
                .orElse(Place.after(watch.table()));
    }

    Watch watch() {
        return watch;
    }

    /** Adds this watcher to a history reader's index, and removes it from the index of its previous reader. */
    void follow(IntervalTree<Place, Watcher> index, AtomicLong position) {
        place.close();
        place = index.add(from, to, this);
        WatchCursor.of(watch).follow(position);
    }

    /** Closes the watcher. May be called on any thread. */
    void close() {
        closed = true;
        registry.serving().ifPresent(machine -> machine.context().callback(this::leave));
    }

    /** Removes this watcher from its reader's index. The watch keeps the revision that it has reached. */
    private void leave() {
        place.close();
        WatchCursor.of(watch).follow(new AtomicLong(watch.notifiedRevision()));
    }

    /** Notifies the listener of the events of a write that fall into the watch's key range. */
    void changed(long revision, HistoryReader.Events events) {
        if (isOpen() && watch.notifiedRevision() < revision) {
            List<RowEvent> own = events.between(from, to);
            WatchCursor.of(watch).moveTo(revision);
            call(() -> listener.changed(revision, own));
        }
    }

    /**
     * Notifies the listener that rows have changed without events, because the table was dropped or the group has lost
     * writes. The listener receives this as a compaction.
     */
    void dropped(long revision) {
        long after = watch.notifiedRevision();
        if (isOpen() && after < revision) {
            WatchCursor.of(watch).moveTo(revision);
            call(() -> listener.compacted(after, revision));
        }
    }

    /**
     * Moves the watch to another position. Reports a compaction to the listener if the watch had not yet reached the
     * revision {@code begin}.
     */
    void skip(AtomicLong position, long begin) {
        if (isOpen()) {
            long after = watch.notifiedRevision();
            long last = position.get();
            WatchCursor.of(watch).follow(position);
            if (after < begin) {
                WatchCursor.of(watch).moveTo(last);
                registry.counters().compacted.increment();
                call(() -> listener.compacted(after, last));
            }
        }
    }

    boolean isOpen() {
        if (closed) {
            leave();
        }
        return !closed;
    }

    /**
     * Calls the listener. An exception is rethrown in a separate callback for the host to report, so that neither this
     * listener nor any other misses an event.
     */
    private void call(Runnable notification) {
        try {
            notification.run();
        } catch (Throwable e) {
            registry.serving()
                    .ifPresent(machine -> machine.context().callback(() -> {
                        throw e;
                    }));
        }
    }
}
