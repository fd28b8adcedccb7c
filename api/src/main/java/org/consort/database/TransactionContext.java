package org.consort.database;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.RejectedException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The interface through which the body of a transaction reads and writes. Reads see one revision, plus the
 * transaction's own writes. Writes are buffered until the body returns. Use it only on the body's thread, and only
 * until the body returns.
 */
@ProviderType
public interface TransactionContext {

    /** Returns the revision at which this transaction reads. */
    long revision();

    /**
     * Reads a row. If this transaction has written the row, only its key and value are set, and its revision is 0.
     *
     * @throws RejectedException if there is no such table
     */
    Optional<Row> get(String table, Key key);

    /**
     * Reads the first rows of a range, in key order.
     *
     * @throws RejectedException if there is no such table
     */
    List<Row> scan(String table, KeyRange range, int limit);

    /** Writes a row when the transaction commits. */
    void put(String table, Key key, byte[] value);

    /** Writes a row with a time to live when the transaction commits. */
    void put(String table, Key key, byte[] value, Duration timeToLive);

    /** Deletes a row when the transaction commits, if it exists. */
    void delete(String table, Key key);

    /**
     * The body of a transaction. It may run several times, and should do nothing except read and write through its
     * context.
     *
     * @param <T> the type of its result
     */
    @FunctionalInterface
    interface Body<T> {

        /**
         * Reads and writes through the context. Called on a worker thread.
         *
         * @throws Exception to abort the transaction; nothing is written
         */
        T run(TransactionContext context) throws Exception;
    }
}
