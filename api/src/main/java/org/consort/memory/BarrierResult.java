package org.consort.memory;

/**
 * The result of passing a barrier.
 *
 * @param index the index of the entry that opened the barrier; the same for all parties
 * @param arrival the position of this party in the order of arrival, from 0
 */
public record BarrierResult(long index, int arrival) {

    /** Maximum number of parties of a barrier. */
    public static final int MAX_PARTIES = 4096;
}
