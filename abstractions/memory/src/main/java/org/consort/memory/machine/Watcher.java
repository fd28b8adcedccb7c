package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.memory.MemoryEvent;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.spi.model.WatchCursor;

/**
 * One registered watch and its listener. The group's thread puts events into a bounded queue, and the callback thread
 * delivers them to the listener. When the queue is full, further events are counted as missed until there is room
 * again.
 */
final class Watcher {

    /** Maximum size of the queue in bytes. Each event counts {@link #EVENT_BYTES} in addition to its data. */
    static final long QUEUE_BYTES = 4L << 20;

    static final int EVENT_BYTES = 128;

    private static final int BATCH_SIZE = 256;

    /**
     * An event to report to the listener.
     *
     * @param index the log index up to which the listener is up to date after this event
     */
    private record Event(Kind kind, long index, List<MemoryEvent> changes, long bytes) {}

    private enum Kind {
        CHANGED,
        DROPPED,
        OVERFLOWED,
        MISSED,
        BEGAN,
        REACHED
    }

    private final RegionWatch watch;
    private final RegionListener listener;
    private final LocalRegistry registry;
    private final Queue<Event> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();
    private volatile boolean closed;

    /**
     * The log index of the last event that was dropped because the queue was full, or 0 if there is no unreported gap.
     * Accessed only on the group's thread.
     */
    private long missed;

    /**
     * The changes collected so far for the entry that is being applied and, below, their size. Accessed only on the
     * group's thread.
     */
    private List<MemoryEvent> gathered = new ArrayList<>(1);

    private long gatheredBytes;

    Watcher(RegionWatch watch, RegionListener listener, LocalRegistry registry) {
        this.watch = watch;
        this.listener = listener;
        this.registry = registry;
    }

    /** Returns the offset of the first byte after the watched range. */
    long end() {
        return watch.length() > Long.MAX_VALUE - watch.offset() ? Long.MAX_VALUE : watch.offset() + watch.length();
    }

    void close() {
        closed = true;
        queue.clear();
    }

    /**
     * Called when a state machine starts to serve with a state that contains all entries up to {@code index}.
     *
     * @param isOther whether the state comes from another timeline of the group, in which case the events already
     *     reported may not match it, whatever their index
     */
    void begin(MemoryStateMachine machine, long index, boolean isOther) {
        // If the watch has already started, it may have missed events between its position and the state that this
        // state machine has adopted.
        if (watch.notifiedIndex() >= 0) {
            queue.add(new Event(isOther ? Kind.MISSED : Kind.BEGAN, index, List.of(), 0));
        }
        WatchCursor.of(watch).startAt(index);
        // Always schedule a new callback, because a callback that was scheduled in the previous incarnation may never
        // run.
        awake.set(true);
        machine.context().callback(() -> drainEvents(machine));
    }

    /**
     * Queues a marker that advances the watch to this index, once the events already in the queue have been delivered.
     */
    void reached(MemoryStateMachine machine, long index) {
        reportMissed(machine);
        add(machine, new Event(Kind.REACHED, index, List.of(), 0));
    }

    void dropped(MemoryStateMachine machine, long index) {
        offer(machine, new Event(Kind.DROPPED, index, List.of(), EVENT_BYTES));
    }

    private void offer(MemoryStateMachine machine, Event event) {
        if (closed) {
            return;
        }
        boolean isFull = queuedBytes.get() + event.bytes() > QUEUE_BYTES && queuedBytes.get() > 0;
        if (isFull) {
            if (missed == 0) {
                // Queue a marker that triggers the report of the gap, because there may be no later write to trigger
                // it.
                add(machine, new Event(Kind.OVERFLOWED, event.index(), List.of(), 0));
            }
            missed = event.index();
            return;
        }
        reportMissed(machine);
        add(machine, event);
    }

    private void reportMissed(MemoryStateMachine machine) {
        if (missed > 0) {
            add(machine, new Event(Kind.MISSED, missed, List.of(), 0));
            missed = 0;
        }
    }

    private void add(MemoryStateMachine machine, Event event) {
        queuedBytes.addAndGet(event.bytes());
        queue.add(event);
        wake(machine);
    }

    private void wake(MemoryStateMachine machine) {
        if (!closed && !awake.get() && awake.compareAndSet(false, true)) {
            machine.context().callback(() -> drainEvents(machine));
        }
    }

    private void drainEvents(MemoryStateMachine machine) {
        awake.set(false);
        // If this state machine has stopped or was replaced, deliver all its events now, before those of the next state
        // machine.
        int most = registry.serving().filter(machine::equals).isPresent() && !machine.isStopped()
                ? BATCH_SIZE
                : Integer.MAX_VALUE;
        try {
            for (int i = 0; i < most && !closed; i++) {
                Event event = queue.poll();
                if (event == null) {
                    return;
                }
                queuedBytes.addAndGet(-event.bytes());
                deliverEvent(machine, event);
            }
            wake(machine);
        } catch (Throwable e) {
            // The event counts as delivered. Schedule another callback before rethrowing the exception to the host, so
            // that the remaining events are not lost.
            wake(machine);
            throw e;
        }
    }

    private void deliverEvent(MemoryStateMachine machine, Event event) {
        long told = watch.notifiedIndex();
        switch (event.kind()) {
            case REACHED -> WatchCursor.of(watch).moveTo(Math.max(told, event.index()));
            case BEGAN -> {
                if (told != event.index()) {
                    skip(told, event.index());
                }
            }
            case OVERFLOWED -> machine.context().execute(() -> reportMissed(machine));
            case MISSED -> skip(told, event.index());
            default -> {
                if (event.index() > told) {
                    WatchCursor.of(watch).moveTo(event.index());
                    notifyListener(event);
                }
            }
        }
    }

    private void notifyListener(Event event) {
        if (event.kind() == Kind.DROPPED) {
            listener.dropped(event.index());
        } else {
            listener.changed(event.index(), event.changes());
        }
    }

    private void skip(long after, long to) {
        WatchCursor.of(watch).moveTo(to);
        registry.counters().compacted.increment();
        listener.compacted(after, to);
    }

    /**
     * Collects a change that overlaps the watched range.
     *
     * @return true if it is the first change collected for the current entry
     */
    boolean gather(long offset, ByteBuffer written) {
        long from = Math.max(offset, watch.offset());
        long to = Math.min(offset + written.remaining(), end());
        ByteBuffer part = written.slice((int) (from - offset), (int) (to - from));
        gathered.add(new MemoryEvent(from, Watchers.copy(part)));
        gatheredBytes += EVENT_BYTES + (to - from);
        return gathered.size() == 1;
    }

    /** Queues the collected changes, which belong to the entry at this index. */
    void changed(MemoryStateMachine machine, long index) {
        Event event = new Event(Kind.CHANGED, index, gathered, EVENT_BYTES + gatheredBytes);
        gathered = new ArrayList<>(1);
        gatheredBytes = 0;
        offer(machine, event);
    }
}
