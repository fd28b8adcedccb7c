package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that all members see the writes to shared memory in one order. A plain read sees whole entries and never
 * returns to an older state. This is sequential consistency, except that a session sees its own writes early. An
 * operation in the log sees all earlier entries, and ordered operations are linearizable. Each cell starts at 0, and
 * the test must not write the same value to it twice.
 *
 * <p>Record events in time order, with one shared clock, from one thread.
 */
public final class MemoryOrder {

    /**
     * A completed ordered operation.
     *
     * @param what a human-readable description
     * @param called the time of the call, on the shared clock
     * @param returned the time of the response
     * @param index the index of its entry; for a read, the last entry that it saw
     * @param entry true if it is a log entry, and therefore saw only earlier entries
     * @param reads the values that it read, by cell
     * @param writes all values that it wrote, by cell
     */
    public record Operation(
            String what,
            long called,
            long returned,
            long index,
            boolean entry,
            Map<String, Long> reads,
            Map<String, Long> writes)
            implements TimedOperation {}

    /**
     * One step of a session, in program order: either a read, or a response that revealed a log index to the session.
     */
    private record Step(String session, String cell, long value, Optional<Long> own, long observedIndex) {}

    private final List<Operation> operations = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, NavigableMap<Long, Long>> writesByCell = new TreeMap<>();
    private Optional<String> conflict = Optional.empty();

    /** Records the writes of an entry, as reported by a watch or a response. */
    public void wrote(long index, Map<String, Long> cells) {
        cells.forEach((cell, value) -> {
            Long other = versions(cell).putIfAbsent(index, value);
            if (other != null && !other.equals(value) && conflict.isEmpty()) {
                conflict = Optional.of(cell + " has two values at index " + index + ": " + other + " and " + value);
            }
        });
    }

    /** Records a completed ordered operation. */
    public void ordered(Operation operation) {
        operations.add(operation);
        wrote(operation.index(), operation.writes());
    }

    /**
     * Records a session's read of its member's replica.
     *
     * @param own the session's own unacknowledged write to the cell. The read must see that value or a later one
     */
    public void read(String session, String cell, long value, Optional<Long> own) {
        steps.add(new Step(session, cell, value, own, 0));
    }

    /** Records that a session has observed that its member applied the entry with this index. */
    public void observedIndex(String session, long index) {
        steps.add(new Step(session, "", 0, Optional.empty(), index));
    }

    /** Returns the number of recorded operations and session steps. */
    public int size() {
        return operations.size() + steps.size();
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        return conflict.or(() -> operations.stream()
                        .map(this::readViolation)
                        .flatMap(Optional::stream)
                        .findFirst())
                .or(() -> TimedOperation.realTimeViolation(operations))
                .or(this::monotonicityViolation);
    }

    private NavigableMap<Long, Long> versions(String cell) {
        return writesByCell.computeIfAbsent(cell, c -> new TreeMap<>());
    }

    private Optional<String> readViolation(Operation operation) {
        long upTo = operation.entry() ? operation.index() - 1 : operation.index();
        for (Map.Entry<String, Long> read : operation.reads().entrySet()) {
            NavigableMap<Long, Long> versions = versions(read.getKey());
            Map.Entry<Long, Long> due = versions.floorEntry(upTo);
            long value = due == null ? 0 : due.getValue();
            if (value != read.getValue()) {
                return Optional.of(operation + " read " + read + ", but " + value + " is ordered before it");
            }
            if (operation.entry()
                    && versions.containsKey(operation.index())
                    && !operation.writes().containsKey(read.getKey())) {
                return Optional.of(
                        operation + " wrote to " + read.getKey() + " nevertheless: " + versions.get(operation.index()));
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that no session's reads go back in time. After each step, the session is assigned the earliest log
     * position that is consistent with its reads so far.
     */
    private Optional<String> monotonicityViolation() {
        Map<String, Long> places = new HashMap<>();
        for (Step step : steps) {
            long place = places.getOrDefault(step.session(), 0L);
            if (step.observedIndex() > 0) {
                places.put(step.session(), Math.max(place, step.observedIndex()));
                continue;
            }
            if (step.own().filter(own -> own == step.value()).isPresent()) {
                continue;
            }
            Optional<Long> ownPlace = step.own().flatMap(own -> placeOf(step.cell(), own));
            if (step.own().isPresent() && ownPlace.isEmpty()) {
                return Optional.of(step + " does not see its own write");
            }
            Optional<Long> next = from(Math.max(place, ownPlace.orElse(0L)), step);
            if (next.isEmpty()) {
                return Optional.of(step + " went back in time or saw a partial write: it was already at index " + place
                        + ", and " + step.cell() + " had " + versions(step.cell()));
            }
            places.put(step.session(), next.get());
        }
        return Optional.empty();
    }

    private Optional<Long> placeOf(String cell, long value) {
        return versions(cell).entrySet().stream()
                .filter(each -> each.getValue() == value)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns the first log position at or after {@code place} at which the step's cell has the value that the step
     * read.
     */
    private Optional<Long> from(long place, Step step) {
        NavigableMap<Long, Long> versions = versions(step.cell());
        Map.Entry<Long, Long> present = versions.floorEntry(place);
        if ((present == null ? 0 : present.getValue()) == step.value()) {
            return Optional.of(place);
        }
        return versions.tailMap(place, false).entrySet().stream()
                .filter(each -> each.getValue() == step.value())
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
