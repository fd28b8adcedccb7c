package org.consort.quorum;

/** Selects a set of voters by their seats, for example the voters that have granted a vote or acknowledged an entry. */
interface VotePredicate {

    /** Returns true if the voter with this seat is in the set. */
    boolean has(int seat);
}
