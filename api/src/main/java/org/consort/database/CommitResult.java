package org.consort.database;

import java.util.List;
import java.util.Optional;

/**
 * The result of a committed transaction.
 *
 * @param revision the revision of all its writes
 * @param rows one element for each {@code get} and {@code add} step, in order
 */
public record CommitResult(long revision, List<Optional<Row>> rows) {

    /** Copies the list. */
    public CommitResult {
        rows = List.copyOf(rows);
    }
}
