package org.consort.control;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consort.Provisional;

/**
 * A snapshot of the group's linear history of changes, as seen by one member.
 *
 * @param head the count and hash of all decided changes, including those whose records were discarded
 * @param records the most recent records, oldest first, without gaps up to the head
 */
@Provisional
public record History(HistoryHead head, List<HistoryRecord> records) {

    /** How two histories relate to each other. */
    public sealed interface Comparison {

        /** The histories are identical. */
        record Same() implements Comparison {}

        /** This history contains the other history, followed by {@code byRecords} more records. */
        record Ahead(long byRecords) implements Comparison {}

        /** The other history contains this history, followed by {@code byRecords} more records. */
        record Behind(long byRecords) implements Comparison {}

        /**
         * The histories conflict.
         *
         * @param mine this history's first record that differs
         * @param theirs the other history's record with the same number
         * @param first true if this is known to be the first difference; false if the histories may already differ in
         *     an earlier record that one of them has discarded
         */
        record Diverged(HistoryRecord mine, HistoryRecord theirs, boolean first) implements Comparison {}

        /** The histories can't be compared, because their retained records don't overlap. */
        record Unknown(String why) implements Comparison {}
    }

    /** Copies the list. */
    public History {
        Objects.requireNonNull(head);
        records = List.copyOf(records);
    }

    /** Returns the record with this number, if it is still retained. */
    public Optional<HistoryRecord> record(long number) {
        long position = records.isEmpty() ? -1 : number - records.get(0).number();
        return position >= 0 && position < records.size() ? Optional.of(records.get((int) position)) : Optional.empty();
    }

    /** Compares this history with another member's. */
    public Comparison compare(History other) {
        if (head.equals(other.head)) {
            return new Comparison.Same();
        }
        long last = Math.min(head.count(), other.head.count());
        if (last == 0) {
            return extent(other);
        }
        Optional<String> mine = hashAt(last);
        Optional<String> theirs = other.hashAt(last);
        if (mine.isEmpty() || theirs.isEmpty()) {
            return new Comparison.Unknown(
                    "the last common record is " + last
                            + ", but one history no longer keeps it: keep more records with the setting control.history.records");
        }
        return mine.equals(theirs) ? extent(other) : firstDifference(other, last);
    }

    private Comparison extent(History other) {
        long more = head.count() - other.head.count();
        return more >= 0 ? new Comparison.Ahead(more) : new Comparison.Behind(-more);
    }

    /**
     * Finds the first record in which the histories differ. Each hash covers all earlier records, so once the hashes
     * differ, all later hashes differ too, and binary search works.
     */
    private Comparison firstDifference(History other, long last) {
        long oldest = Math.max(oldestKept(), other.oldestKept());
        if (oldest > last) {
            return new Comparison.Unknown("the histories differ, but they no longer keep a common record to compare");
        }
        long low = oldest;
        long high = last;
        while (low < high) {
            long middle = low + (high - low) / 2;
            if (hashAt(middle).equals(other.hashAt(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return new Comparison.Diverged(
                record(low).orElseThrow(), other.record(low).orElseThrow(), low > oldest || low == 1);
    }

    private long oldestKept() {
        return records.isEmpty() ? Long.MAX_VALUE : records.get(0).number();
    }

    private Optional<String> hashAt(long number) {
        return number == head.count()
                ? Optional.of(head.hash())
                : record(number).map(HistoryRecord::hash);
    }
}
