package org.consort.database;

import java.util.Optional;

/**
 * A change to a row.
 *
 * @param key the row's key
 * @param kind the kind of change
 * @param row the new row; empty if the row was deleted or has expired
 * @param previous the row before the change; empty if it was created
 */
public record RowEvent(Key key, Kind kind, Optional<Row> row, Optional<Row> previous) {

    /** The kind of change. */
    public enum Kind {
        /** The row was created, or has a new value. */
        PUT,
        /** The row was deleted. */
        DELETED,
        /** The database has deleted the row: its time to live, lease or member has ended, or it was evicted. */
        EXPIRED
    }
}
