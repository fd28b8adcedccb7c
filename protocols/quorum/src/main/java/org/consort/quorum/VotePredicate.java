package org.consort.quorum;

/** Selects the voters that agree. */
interface VotePredicate {

    /** True if the voter with this ordinal agrees. */
    boolean has(int ordinal);
}
