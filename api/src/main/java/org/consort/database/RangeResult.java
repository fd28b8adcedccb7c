package org.consort.database;

import java.util.List;
import org.consort.internal.ComputedList;

/**
 * The result of a transaction step that scans or deletes a range.
 *
 * @param rows the first rows in key order, up to the limit of a scan; empty for a deletion
 * @param count the number of all rows that were in the range
 */
public record RangeResult(List<Row> rows, long count) {

    /** Copies the list, unless it is known to be immutable. */
    public RangeResult {
        rows = rows instanceof ComputedList ? rows : List.copyOf(rows);
    }
}
