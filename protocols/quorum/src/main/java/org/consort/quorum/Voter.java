package org.consort.quorum;

import org.consort.MemberId;
import org.consort.VoterId;

/**
 * A vote, and the process that casts it. The log of a durable group names disks instead of processes; see
 * {@link VoterBinding}.
 *
 * @param seat identifies the vote: the member's ordinal or, in a durable group, a number for its disk that only this
 *     process uses
 */
record Voter(int seat, MemberId id) {

    /** The seat of a fixed voter that no known process runs on. */
    static final int ABSENT = -1;

    /** How the log names a fixed voter: with its disk in place of an incarnation. */
    static MemberId idOf(VoterId fixed) {
        return new MemberId(fixed.name(), fixed.disk());
    }

    boolean isAbsent() {
        return seat == ABSENT;
    }
}
