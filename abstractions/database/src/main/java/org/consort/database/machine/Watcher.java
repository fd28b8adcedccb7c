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

/** One registration. Callback thread, except for {@link #close}. */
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

    /** Enters a reader's index, and leaves that of the previous one. */
    void follow(IntervalTree<Place, Watcher> index, AtomicLong position) {
        place.close();
        place = index.add(from, to, this);
        WatchCursor.of(watch).follow(position);
    }

    /** Any thread. */
    void close() {
        closed = true;
        registry.serving().ifPresent(machine -> machine.context().callback(this::leave));
    }

    /** The watch keeps its position. */
    private void leave() {
        place.close();
        WatchCursor.of(watch).follow(new AtomicLong(watch.notifiedRevision()));
    }

    /** Reports a write. */
    void changed(long revision, HistoryReader.Events events) {
        if (isOpen() && watch.notifiedRevision() < revision) {
            List<RowEvent> own = events.between(from, to);
            WatchCursor.of(watch).moveTo(revision);
            call(() -> listener.changed(revision, own));
        }
    }

    /** Its table was dropped, or the group has lost writes. That changes rows without events. */
    void dropped(long revision) {
        long after = watch.notifiedRevision();
        if (isOpen() && after < revision) {
            WatchCursor.of(watch).moveTo(revision);
            call(() -> listener.compacted(after, revision));
        }
    }

    /** Continues at another position, and reports that if the watch begins before this revision. */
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

    /** An exception, which the host reports, keeps no event from this listener or from others. */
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
