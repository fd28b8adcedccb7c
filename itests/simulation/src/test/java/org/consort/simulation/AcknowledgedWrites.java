package org.consort.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Outcome;
import org.consort.testkit.check.MemoryOrder.Operation;

/** Tracks the writes of one shared memory session, and their outcomes as far as the session knows them. */
final class AcknowledgedWrites {

    /** A batch of writes that is sent in one release. */
    static final class Release {
        private final Map<String, Long> cells;
        private final long called;
        private Optional<Boolean> returned = Optional.empty();

        private Release(Map<String, Long> cells, long called) {
            this.cells = cells;
            this.called = called;
        }

        /** Returns true if the session still holds these writes, because they are in flight or were not executed. */
        private boolean isHeld() {
            return returned.orElse(true);
        }
    }

    private final MemoryWorkload shared;
    private final String name;
    private final Deque<Release> underWay = new ArrayDeque<>();
    private Map<String, Long> waiting = new TreeMap<>();

    AcknowledgedWrites(MemoryWorkload shared, String name) {
        this.shared = shared;
        this.name = name;
    }

    void writes(String cell, long value) {
        waiting.put(cell, value);
    }

    /** Records that all buffered writes are being sent, and returns them as a release. */
    Release releases() {
        Release release = new Release(waiting, shared.now());
        waiting = new TreeMap<>();
        underWay.add(release);
        return release;
    }

    /** Records the outcome of a release, and of the operation sent with it, which read and wrote the given cells. */
    void recordOutcome(Release release, Outcome<?> reply, Map<String, Long> read, Map<String, Long> written) {
        release.returned = Optional.of(reply instanceof Outcome.NotExecuted || reply instanceof Outcome.Rejected);
        absorb();
        boolean isEntry = !release.cells.isEmpty() || !read.isEmpty();
        if (isEntry && reply instanceof Outcome.Done<?> done) {
            Map<String, Long> all = new TreeMap<>(release.cells);
            all.putAll(written);
            long index = done.receipt().index();
            shared.order.ordered(new Operation(name, release.called, shared.now(), index, true, read, all));
            shared.order.observedIndex(name, index);
        }
    }

    private void absorb() {
        while (!underWay.isEmpty() && underWay.getFirst().returned.isPresent()) {
            Release first = underWay.removeFirst();
            if (first.isHeld()) {
                first.cells.forEach((cell, value) -> {
                    if (underWay.stream().noneMatch(newer -> newer.cells.containsKey(cell))) {
                        waiting.putIfAbsent(cell, value);
                    }
                });
            }
        }
    }

    /** Returns the value that the session wrote to a cell, if that write may not have reached the replica yet. */
    Optional<Long> own(String cell) {
        if (waiting.containsKey(cell)) {
            return Optional.of(waiting.get(cell));
        }
        for (Iterator<Release> newest = underWay.descendingIterator(); newest.hasNext(); ) {
            Release release = newest.next();
            if (release.cells.containsKey(cell)) {
                return release.isHeld() ? Optional.of(release.cells.get(cell)) : Optional.empty();
            }
        }
        return Optional.empty();
    }
}
