package org.consort.host.base.runtime;

import org.consort.MemberId;

/** The invariants of one incarnation of a member, which hold whenever none of its threads is running a task. */
public interface Invariants {
    /** Returns the incarnation. */
    MemberId member();

    /** Returns true if the member has ended. It must then send and store nothing. */
    boolean hasEnded();

    /** Throws if an invariant does not hold now, or if an assertion has failed since the member began. */
    void check();
}
