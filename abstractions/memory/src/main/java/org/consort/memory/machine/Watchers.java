package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Registration;
import org.consort.internal.IntervalTree;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;

/** The registered watches. */
final class Watchers {

    /** The address of one byte: a region name and an offset. */
    private record Place(String region, long offset) {}

    private final LocalRegistry registry;
    /** The timeline of the current view (see {@link org.consort.View#timeline}), or 0 before the first view. */
    private volatile long timeline;

    private final Map<RegionWatch, Watcher> all = new ConcurrentHashMap<>();
    private final IntervalTree<Place, Watcher> index =
            new IntervalTree<>(Comparator.comparing(Place::region).thenComparingLong(Place::offset));

    Watchers(LocalRegistry registry) {
        this.registry = registry;
    }

    Registration add(RegionWatch watch, RegionListener listener) {
        Watcher watcher = new Watcher(watch, listener, registry);
        if (all.putIfAbsent(watch, watcher) != null) {
            throw new IllegalStateException(
                    "this watch already has a listener, and reports each event only once: create another watch");
        }
        // Add the watcher to the index before reading its start position, so that no entry is lost. Events for entries
        // up to that position are skipped on delivery.
        Registration indexed =
                index.add(new Place(watch.region(), watch.offset()), new Place(watch.region(), watcher.end()), watcher);
        registry.serving()
                .ifPresent(machine -> watcher.begin(machine, machine.state().index(), false));
        return () -> {
            watcher.close();
            indexed.close();
            all.remove(watch, watcher);
        };
    }

    int size() {
        return all.size();
    }

    /**
     * Notifies the watches that overlap the writes of an entry. Watches that do not overlap the writes cost no time.
     */
    void wrote(MemoryStateMachine machine, long index, WriteOperation operation) {
        if (this.index.isEmpty() || !registry.isVisible(machine)) {
            return;
        }
        List<Watcher> concerned = new ArrayList<>(1);
        operation.report((region, offset, bytes) -> {
            if (bytes.hasRemaining()) {
                for (Watcher watcher : find(region.name(), offset, offset + bytes.remaining() - 1)) {
                    if (watcher.gather(offset, bytes)) {
                        concerned.add(watcher);
                    }
                }
            }
        });
        concerned.forEach(watcher -> watcher.changed(machine, index));
    }

    private List<Watcher> find(String region, long first, long last) {
        return index.find(new Place(region, first), new Place(region, last));
    }

    /** Notifies the watches of a region that the region was dropped. */
    void dropped(MemoryStateMachine machine, long index, String region) {
        if (registry.isVisible(machine)) {
            find(region, 0, Long.MAX_VALUE).forEach(watcher -> watcher.dropped(machine, index));
        }
    }

    /** Called when a state machine starts to serve, with its initial state, in a view of the given timeline. */
    void begin(MemoryStateMachine machine, long inTimeline) {
        boolean isOther = timeline != 0 && timeline != inTimeline;
        timeline = inTimeline;
        index.values().forEach(watcher -> watcher.begin(machine, machine.state().index(), isOther));
    }

    /** Records that the serving state machine has entered a view of the given timeline. */
    void follow(long inTimeline) {
        timeline = inTimeline;
    }

    /** Advances all watches to the final index of a state machine that has stopped. */
    void stop(MemoryStateMachine machine) {
        if (registry.isVisible(machine)) {
            index.values()
                    .forEach(watcher -> watcher.reached(machine, machine.state().index()));
        }
    }

    /** Copies the remaining bytes of a borrowed buffer into a new buffer, without changing the original's position. */
    static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }
}
