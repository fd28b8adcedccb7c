package org.consort.database;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.RejectedException;

/**
 * What the body of a transaction reads and writes with. It reads one revision, and the transaction's own writes. Nothing is
 * written before the body returns. Only for the thread of the body, until the body returns.
 */
public interface TransactionContext {

    /** The revision that it reads. */
    long revision();

    /**
     * A row.
     *
     * @throws RejectedException if there is no such table
     */
    Optional<Row> get(String table, Key key);

    /**
     * The first rows of a range.
     *
     * @throws RejectedException if there is no such table
     */
    List<Row> scan(String table, KeyRange range, int limit);

    /** Writes a row when the transaction commits. */
    void put(String table, Key key, byte[] value);

    /** The same for a row that expires. */
    void put(String table, Key key, byte[] value, Duration timeToLive);

    /** Deletes a row when the transaction commits, if it exists. */
    void delete(String table, Key key);

    /**
     * The body of a transaction. It may run several times, and should do nothing except read and write through its session.
     *
     * @param <T> what it returns
     */
    @FunctionalInterface
    interface Body<T> {

        /**
         * Reads and writes. On a worker thread.
         *
         * @throws Exception to give up: nothing is written
         */
        T run(TransactionContext session) throws Exception;
    }
}
