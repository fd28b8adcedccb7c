package org.consort.database;

import java.util.List;

/**
 * What a step of a transaction found in a range.
 *
 * @param rows the first rows in key order, up to the limit of a scan; empty for a deletion
 * @param count the number of all rows that were in the range
 */
public record RangeResult(List<Row> rows, long count) {

    /** Copies the list. */
    public RangeResult {
        rows = List.copyOf(rows);
    }
}
