package org.consort.database.machine;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.spi.model.Model;
import org.consort.spi.model.WatchCursor;

/**
 * Notifies listeners of the events in the history, on the callback thread. Watches that are up to date share one
 * history reader. Watches that begin at an earlier revision share a second reader until they have caught up.
 */
final class Watchers {

    /**
     * The value of {@code adopted} for a state that was adopted from another timeline of the group. The writes that led
     * to such a state may differ from those already reported, whatever its revision.
     */
    private static final long OTHER_TIMELINE = -1;

    private final LocalRegistry registry;
    private final Map<Watch, Watcher> all = new ConcurrentHashMap<>();
    /** The new watchers that have not been assigned to a history reader yet. */
    private final Queue<Watcher> added = new ConcurrentLinkedQueue<>();

    /** Callers that wait until the watches have caught up. */
    private final Queue<CompletableFuture<Outcome<Long>>> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean awake = new AtomicBoolean();
    /** The earliest revision of a state that was adopted since the last callback, or {@link #OTHER_TIMELINE}. */
    private final AtomicLong adopted = new AtomicLong(Long.MAX_VALUE);

    /** The timeline of the current view (see {@link org.consort.View#timeline}), or 0 before the first view. */
    private volatile long timeline;

    /**
     * The revision at which this member last adopted a state from another timeline. The writes up to this revision may
     * differ from the writes that watches were notified of. Accessed only on the callback thread.
     */
    private long begin;

    /** The revision up to which the watches that are up to date have read. */
    private volatile long readUpTo;

    private final HistoryReader current = new HistoryReader(WriteHistory::lastDropped);
    private final HistoryReader late = new HistoryReader(WriteHistory::lastCompacted);

    Watchers(LocalRegistry registry) {
        this.registry = registry;
    }

    Registration add(Watch watch, WatchListener listener) {
        Watcher watcher = new Watcher(watch, listener, registry);
        if (all.putIfAbsent(watch, watcher) != null) {
            throw new IllegalStateException(
                    "this watch already has a listener, and reports each event only once: create another watch");
        }
        added.add(watcher);
        registry.serving().ifPresent(machine -> {
            WatchCursor.of(watch).startAt(machine.state().store().revision());
            wake(machine);
        });
        return () -> {
            all.remove(watch, watcher);
            added.remove(watcher);
            watcher.close();
        };
    }

    int size() {
        return all.size();
    }

    /** Returns the revision up to which the up-to-date watches have read, so that they no longer need those writes. */
    long readUpTo() {
        return all.isEmpty() ? Long.MAX_VALUE : readUpTo;
    }

    /** See {@link org.consort.database.Database#watchProgress}. */
    CompletableFuture<Outcome<Long>> progress(DatabaseStateMachine machine) {
        CompletableFuture<Outcome<Long>> progress = machine.context().future();
        Runnable wait = () -> {
            waiting.add(progress);
            wake(machine);
        };
        if (!machine.context().callback(wait)) {
            progress.complete(Model.notJoined(machine.context().group()));
        }
        return progress;
    }

    private List<CompletableFuture<Outcome<Long>>> takeWaiting() {
        if (waiting.isEmpty()) {
            return List.of();
        }
        return Stream.generate(waiting::poll).takeWhile(Objects::nonNull).toList();
    }

    /**
     * Schedules a callback that reads the new writes, unless one is already scheduled. Does nothing if there are no
     * watches and no waiting callers.
     */
    void wake(DatabaseStateMachine machine) {
        if ((!all.isEmpty() || !waiting.isEmpty())
                && registry.isVisible(machine)
                && !awake.get()
                && awake.compareAndSet(false, true)) {
            machine.context().callback(this::read);
        }
    }

    /** Called when a state machine starts to serve, with its initial state, in a view of the given timeline. */
    void begin(DatabaseStateMachine machine, long inTimeline) {
        long revision = machine.state().store().revision();
        added.forEach(watcher -> WatchCursor.of(watcher.watch()).startAt(revision));
        adopted.accumulateAndGet(timeline == 0 || timeline == inTimeline ? revision : OTHER_TIMELINE, Math::min);
        timeline = inTimeline;
        wake(machine);
    }

    /** Records that the serving state machine has entered a view of the given timeline. */
    void follow(long inTimeline) {
        timeline = inTimeline;
    }

    private void read() {
        awake.set(false);
        // Take the waiting callers before reading the revision, so that the revision that they receive is not older
        // than their calls.
        List<CompletableFuture<Outcome<Long>>> callers = takeWaiting();
        DatabaseStateMachine machine = registry.serving().orElseThrow();
        DatabaseState state = machine.state();
        long revision = state.store().revision();
        if (state.isEmptied()) {
            callers.forEach(
                    caller -> caller.complete(Model.notJoined(machine.context().group())));
        } else if (read(state.store())) {
            callers.forEach(caller -> caller.complete(new Outcome.Done<>(Receipt.NONE, revision)));
        } else {
            waiting.addAll(callers);
            // More writes remain to be read. Continue in a new callback, so that other callbacks can run first.
            wake(machine);
        }
    }

    /** Reads one batch of writes for the watches. Returns false if there is more to read. */
    private boolean read(RowStore store) {
        long revision = store.revision();
        long earliest = adopted.getAndSet(Long.MAX_VALUE);
        if (earliest == OTHER_TIMELINE) {
            begin = revision;
            current.skip(revision);
            late.skip(revision);
        } else {
            current.adopt(earliest);
            late.adopt(earliest);
        }
        for (int i = 0; i < HistoryReader.BATCH_SIZE && !added.isEmpty(); i++) {
            Optional.ofNullable(added.poll()).ifPresent(watcher -> admit(watcher, store.history(), revision));
        }
        boolean isAtEnd = current.read(store);
        if (isAtEnd) {
            readUpTo = revision;
        }
        isAtEnd &= late.read(store);
        late.moveTo(current);
        return isAtEnd && added.isEmpty();
    }

    /**
     * Assigns a new watch to a history reader. If the watch begins before the positions of both readers, it stays
     * queued until the late watches have caught up.
     */
    private void admit(Watcher watcher, WriteHistory history, long revision) {
        WatchCursor.of(watcher.watch()).startAt(revision);
        if (watcher.watch().notifiedRevision() < begin) {
            watcher.skip(new AtomicLong(begin), begin);
        } else if (history.isForeign(watcher.watch().notifiedRevision())) {
            watcher.skip(new AtomicLong(revision), Long.MAX_VALUE);
        }
        if (!current.add(watcher, revision)
                && !late.add(watcher, watcher.watch().notifiedRevision())) {
            added.add(watcher);
        }
    }
}
