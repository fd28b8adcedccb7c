package org.consort.quorum;

import org.consort.MemberId;
import org.consort.VoterId;

/**
 * A voter: its seat in the configuration, and the process that currently casts the vote. The log of a durable group
 * names disks instead of processes; see {@link VoterBinding}.
 *
 * @param seat identifies the vote. It is the member's ordinal or, in a durable group, a number for the voter's disk
 *     that is meaningful only within the local process
 */
record Voter(int seat, MemberId id) {

    /** The seat of a fixed voter that no known process runs on. */
    static final int ABSENT = -1;

    /**
     * Returns the ID under which the log stores a fixed voter. The ID contains the voter's disk in place of an
     * incarnation.
     */
    static MemberId idOf(VoterId fixed) {
        return new MemberId(fixed.name(), fixed.disk());
    }

    boolean isAbsent() {
        return seat == ABSENT;
    }
}
