package org.consort.objects;

import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.consort.Registration;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Passes the events of a watch to a listener that may block. If the listener falls behind, further events are dropped.
 * When the listener has caught up, a new watch reads the dropped events from the database's history. So the queue is
 * bounded, and a slow listener does not slow down the group.
 */
final class Subscription implements Registration {

    private static final Logger LOG = PlainTextLogger.of(Subscription.class);
    private static final long QUEUE_LIMIT_BYTES = 4 << 20;
    private static final int EVENT_BYTES = 128;

    private final Table table;
    private final KeyRange range;
    private final Consumer<RowEvent> listener;
    private final Runnable gapListener;
    private final Queue<Notification> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Runnable deliverSoon = ListenerPool.EVENTS.serial(this::deliver);

    /** Guards {@link #watch}. */
    private final Lock lock = new ReentrantLock();

    private Registration watch = () -> {};
    private volatile boolean isClosed;

    private record Notification(Runnable call, long bytes) {}

    private Subscription(Table table, KeyRange range, Consumer<RowEvent> listener, Runnable gapListener) {
        this.table = table;
        this.range = range;
        this.listener = listener;
        this.gapListener = gapListener;
    }

    static Registration start(Table table, KeyRange range, Consumer<RowEvent> listener, Runnable gapListener) {
        Subscription subscription = new Subscription(table, range, listener, gapListener);
        subscription.replaceWatch(Optional.of(Watch.of(table.name(), range)));
        return subscription;
    }

    private void replaceWatch(Optional<Watch> next) {
        lock.lock();
        try {
            watch.close();
            if (next.isPresent() && !isClosed) {
                watch = table.database().watch(next.get(), new Receiver());
            }
        } finally {
            lock.unlock();
        }
    }

    private void deliver() {
        for (Notification next = queue.poll(); next != null; next = queue.poll()) {
            queuedBytes.addAndGet(-next.bytes());
            if (!isClosed) {
                ListenerPool.call(next.call());
            }
            if (!queue.isEmpty() && ListenerPool.EVENTS.isContended()) {
                deliverSoon.run();
                return;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        replaceWatch(Optional.empty());
    }

    private static int bytes(Optional<Row> row) {
        return row.map(present -> present.value().remaining()).orElse(0);
    }

    /** Receives the events of one watch until the queue is full. Runs on the callback thread. */
    private final class Receiver implements WatchListener {

        private boolean isSuspended;

        /** The revision of the last queued notification. */
        private volatile long position;

        @Override
        public void changed(long revision, List<RowEvent> events) {
            if (!isSuspended) {
                for (RowEvent event : events) {
                    add(
                            () -> listener.accept(event),
                            event.key().length() + bytes(event.row()) + bytes(event.previous()));
                }
                added(revision);
            }
        }

        @Override
        public void compacted(long after, long to) {
            // Report the gap even while suspended if the node has adopted an earlier revision, because the next watch
            // has to start at that revision.
            if (!isSuspended || to < position) {
                LOG.warn(
                        "CONSORT-O104 group={} table={} keys={} a listener may have missed events after revision {}",
                        table.session().group().name(),
                        table.name(),
                        range,
                        after);
                add(gapListener, 0);
                added(to);
            }
        }

        private void add(Runnable call, int bytes) {
            queuedBytes.addAndGet(EVENT_BYTES + (long) bytes);
            queue.add(new Notification(call, EVENT_BYTES + (long) bytes));
        }

        private void added(long revision) {
            position = revision;
            if (!isSuspended && queuedBytes.get() > QUEUE_LIMIT_BYTES) {
                isSuspended = true;
                add(() -> replaceWatch(Optional.of(Watch.from(position + 1, table.name(), range))), 0);
            }
            deliverSoon.run();
        }
    }
}
