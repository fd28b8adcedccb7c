package org.consort.database;

import java.util.List;
import java.util.Optional;
import org.consort.RejectedException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A read-only view of the database at one revision. Close it after use: while it is open, this member retains all
 * versions that are overwritten later. Thread-safe.
 */
@ProviderType
public interface DatabaseSnapshot extends AutoCloseable {

    /** Returns the snapshot's revision, which is the revision of the last entry that the snapshot includes. */
    long revision();

    /**
     * Reads a row.
     *
     * @throws RejectedException if there is no such table
     * @throws IllegalStateException if the snapshot is closed
     */
    Optional<Row> get(String table, Key key);

    /**
     * Reads the first rows of a range, in key order. To continue, start from the last row's {@link Key#next}.
     *
     * @param limit the maximum number of rows
     * @throws RejectedException if there is no such table
     * @throws IllegalStateException if the snapshot is closed
     * @throws IllegalArgumentException if the limit is less than 1
     */
    List<Row> scan(String table, KeyRange range, int limit);

    /**
     * Counts the rows of a range. The time is logarithmic in the size of the table, but grows with the number of rows
     * in the range that were written after the snapshot's revision.
     *
     * @throws RejectedException if there is no such table
     * @throws IllegalStateException if the snapshot is closed
     */
    long count(String table, KeyRange range);

    /** Releases the versions that this snapshot retains. */
    @Override
    void close();
}
