package org.consort.benchmarks;

import java.util.SortedMap;

/**
 * A map that is replicated at every member. Many threads use it at once, each with its own keys. A method that makes a
 * request throws if the request is certainly not carried out.
 */
interface ReplicatedMap {

    /** Writes a row unconditionally. */
    Request put(int key, byte[] value) throws Exception;

    /** Like {@link #put}, but never waits. Only a product whose {@code put} blocks has to override this method. */
    default Request putAsync(int key, byte[] value) throws Exception {
        return put(key, value);
    }

    /** Writes a row if it has this version; 0 means that it must not exist. */
    Request replace(int key, long version, byte[] value) throws Exception;

    /** Locks a row, and unlocks it as soon as the caller has learned that it is locked. */
    default Request lockAndUnlock(int key) {
        throw new UnsupportedOperationException("this product can't lock");
    }

    /** Reads a row linearizably: with everything that was acknowledged before. */
    default Request read(int key) {
        throw new UnsupportedOperationException("this product has no linearizable reads");
    }

    /** This member's replica as it is now. */
    SortedMap<Integer, Row> rows();

    /**
     * A row.
     *
     * @param version greater with each write of the row
     */
    record Row(long version, byte[] value) {}

    /** A request in flight. */
    @FunctionalInterface
    interface Request {
        /**
         * Waits until it is done.
         *
         * @return the version that the row has now
         * @throws Exception if it failed, or its outcome is unknown
         */
        long await() throws Exception;
    }
}
