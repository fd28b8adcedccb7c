package org.consort.database;

import java.util.List;
import java.util.Optional;
import org.consort.RejectedException;

/**
 * The database at this member as it was at one revision. It does not change while the log continues, and makes this member
 * keep everything that is overwritten after it: close it. Thread-safe.
 */
public interface DatabaseSnapshot extends AutoCloseable {

    /** Its revision: the index of the last entry that it shows. */
    long revision();

    /**
     * A row.
     *
     * @throws RejectedException if there is no such table
     * @throws IllegalStateException if the reading is closed
     */
    Optional<Row> get(String table, Key key);

    /**
     * The first rows of a range, in the order of keys. To continue, start from the last row's {@link Key#next}.
     *
     * @param limit how many at most
     * @throws RejectedException if there is no such table
     * @throws IllegalStateException if the reading is closed
     * @throws IllegalArgumentException if the limit is less than 1
     */
    List<Row> scan(String table, KeyRange range, int limit);

    /** Releases what it keeps. */
    @Override
    void close();
}
