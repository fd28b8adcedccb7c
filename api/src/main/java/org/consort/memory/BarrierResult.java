package org.consort.memory;

/**
 * The result of passing a barrier.
 *
 * @param index of the entry that let all parties pass, the same for all of them
 * @param arrival the position of this party in the order of arrival, from 0
 */
public record BarrierResult(long index, int arrival) {

    /** Maximum number of parties of a barrier. */
    public static final int PARTIES = 4096;
}
