package org.consort.database;

import java.util.List;
import java.util.Optional;

/**
 * The result of a committed transaction.
 *
 * @param revision the revision of all its writes
 * @param rows one element for each {@code get}, {@code add} and {@code claim} step that ran, in order
 * @param branches for each {@code branch} step that ran, whether its conditions held; a branch comes before those that
 *     it contains
 * @param ranges one element for each {@code scan} and each deletion of a range that ran, in order
 * @param databaseRevision the {@linkplain Database#revision revision of the database} after the transaction; less than
 *     {@code revision} if the transaction changed no row
 */
public record CommitResult(
        long revision,
        List<Optional<Row>> rows,
        List<Boolean> branches,
        List<RangeResult> ranges,
        long databaseRevision) {

    /** Copies the lists. */
    public CommitResult {
        rows = List.copyOf(rows);
        branches = List.copyOf(branches);
        ranges = List.copyOf(ranges);
    }
}
