package org.consort.collectives;

/**
 * What {@link Communicator#recover} does with the rank of a lost member. These are the modes of FT-MPI (Fagg and
 * Dongarra, 2000).
 */
public enum FailureMode {
    /** Closes the gap: the remaining members keep their order, and get the ranks from 0 on. */
    SHRINK,
    /** Leaves the rank empty, so all other ranks and the size stay the same. Operations skip it. */
    BLANK,
    /** Waits for another member to {@linkplain Collectives#join join}, and gives it the rank. */
    REBUILD,
    /** Ends the communicator at the first failure. */
    ABORT
}
