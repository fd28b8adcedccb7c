package org.consort.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Outcome;
import org.consort.testkit.check.MemoryOrder.Operation;

/** What a session of a shared memory has written, as far as it knows the outcome. */
final class AcknowledgedWrites {

    /** Writes that go together. */
    static final class Release {
        private final Map<String, Long> cells;
        private final long called;
        private Optional<Boolean> returned = Optional.empty();

        private Release(Map<String, Long> cells, long called) {
            this.cells = cells;
            this.called = called;
        }

        /** Whether the session still holds what was written: it is in flight, or was returned. */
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

    /** Everything that waits is sent. */
    Release releases() {
        Release release = new Release(waiting, shared.now());
        waiting = new TreeMap<>();
        underWay.add(release);
        return release;
    }

    /** Records the outcome of a release, and of an operation behind it that read and wrote this. */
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

    /** What the session has written to a cell and cannot be sure to find in the replica. */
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
