package org.consort.collectives;

/**
 * What {@link Communicator#recover} does with the rank of a lost member. These are the modes of FT-MPI (Fagg and
 * Dongarra, 2000).
 */
public enum FailureMode {
    /** Removes the rank. The remaining members keep their order, and are renumbered from 0. */
    SHRINK,
    /** Leaves the rank empty, so all other ranks and the size stay the same. Operations skip the empty rank. */
    BLANK,
    /** Waits for another member to {@linkplain Collectives#join join}, and gives it the rank. */
    REBUILD,
    /** Ends the communicator at the first failure. */
    ABORT
}
