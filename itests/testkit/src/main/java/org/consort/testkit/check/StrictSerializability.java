package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that transactions appear to run one at a time, each between its call and its response. A response contains the
 * operation's log position, so the checker only has to verify that order. Each operation must read the values that
 * earlier operations wrote. An operation that completed before another operation started must precede that operation.
 * If an operation has no response, its outcome is inferred from the operations that read its writes.
 *
 * <p>Record events in time order, with one shared clock, from one thread.
 */
public final class StrictSerializability {

    /**
     * A row that was read.
     *
     * @param revision the revision of the last write to the row; 0 if the row does not exist
     */
    public record Access(String key, long revision, String value) {}

    /**
     * A completed operation.
     *
     * @param what a human-readable description
     * @param called the time of the call, on the shared clock
     * @param returned the time of the response
     * @param index the index of its entry; for a read, the last entry that it saw
     * @param entry true if it is a log entry, and therefore saw only earlier entries
     * @param reads the rows that it read
     * @param writes the values that it wrote, by key
     */
    public record Operation(
            String what,
            long called,
            long returned,
            long index,
            boolean entry,
            List<Access> reads,
            Map<String, String> writes)
            implements TimedOperation {}

    private final List<Operation> operations = new ArrayList<>();
    private final Map<String, NavigableMap<Long, String>> versions = new HashMap<>();

    /** Records a completed operation. */
    public void add(Operation operation) {
        operations.add(operation);
    }

    /** The number of recorded operations. */
    public int size() {
        return operations.size();
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        for (Operation operation : operations) {
            Optional<String> wrong = learn(operation);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        for (Operation operation : operations) {
            Optional<String> wrong = readViolation(operation);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return TimedOperation.realTimeViolation(operations);
    }

    private Optional<String> learn(Operation operation) {
        for (Map.Entry<String, String> write : operation.writes().entrySet()) {
            Optional<String> wrong = version(write.getKey(), operation.index(), write.getValue(), operation);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        for (Access read : operation.reads()) {
            Optional<String> wrong = read.revision() == 0
                    ? Optional.empty()
                    : version(read.key(), read.revision(), read.value(), operation);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return Optional.empty();
    }

    private Optional<String> version(String key, long revision, String value, Operation by) {
        String other = versions.computeIfAbsent(key, k -> new TreeMap<>()).putIfAbsent(revision, value);
        return other == null || other.equals(value)
                ? Optional.empty()
                : Optional.of(
                        by + ": " + key + " has two values at revision " + revision + ": " + other + " and " + value);
    }

    private Optional<String> readViolation(Operation operation) {
        long upTo = operation.entry() ? operation.index() - 1 : operation.index();
        for (Access read : operation.reads()) {
            Map.Entry<Long, String> due =
                    versions.getOrDefault(read.key(), new TreeMap<>()).floorEntry(upTo);
            long revision = due == null ? 0 : due.getKey();
            if (revision != read.revision()) {
                return Optional.of(
                        operation + " read " + read + ", but revision " + revision + " is ordered before it");
            }
        }
        return Optional.empty();
    }
}
