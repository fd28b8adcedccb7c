package org.consort.quorum;

/** Selects the voters that agree. */
interface VotePredicate {

    /** True if the voter with this seat agrees. */
    boolean has(int seat);
}
