package org.consort.benchmarks;

import java.util.SortedMap;

/**
 * A map that is replicated at every member. Many threads use it concurrently, each with its own keys. A method that
 * starts a request throws an exception if the request will certainly not be executed.
 */
interface ReplicatedMap {

    /** Writes a row unconditionally. */
    Request put(int key, byte[] value) throws Exception;

    /** Like {@link #put}, but never waits. Only a product whose {@code put} blocks has to override this method. */
    default Request putAsync(int key, byte[] value) throws Exception {
        return put(key, value);
    }

    /** Writes a row if it has the given version. Version 0 means that the row must not exist. */
    Request replace(int key, long version, byte[] value) throws Exception;

    /** Locks a row. Awaiting the returned request waits for the lock and then unlocks the row at once. */
    default Request lockAndUnlock(int key) {
        throw new UnsupportedOperationException("this product can't lock");
    }

    /** Waits until the calling thread holds the lock of a row, and never unlocks it. */
    default void lock(int key) {
        throw new UnsupportedOperationException("this product can't keep a lock");
    }

    /** Reads a row that exists. The read should see every write that was acknowledged before it began. */
    default Request read(int key) {
        throw new UnsupportedOperationException("this product has no linearizable reads");
    }

    /** Returns the current rows of this member's replica. */
    SortedMap<Integer, Row> rows();

    /**
     * A row.
     *
     * @param version a number that increases with each write of the row
     */
    record Row(long version, byte[] value) {}

    /** A request in flight. */
    @FunctionalInterface
    interface Request {
        /**
         * Waits until the request has completed.
         *
         * @return the row's version after the request
         * @throws Exception if the request failed, or its outcome is unknown
         */
        long await() throws Exception;
    }
}
