package org.consort.quorum;

import org.consort.MemberId;
import org.consort.VoterId;

/** A vote, and the member that casts it. The log of a durable group names disks instead of members; see {@link VoterBinding}. */
record Voter(int ordinal, MemberId id) {

    /** The ordinal of a fixed voter that no member runs on. */
    static final int ABSENT = -1;

    /** How the log names a fixed voter: with its disk in place of an incarnation. */
    static MemberId idOf(VoterId fixed) {
        return new MemberId(fixed.name(), fixed.disk());
    }

    boolean isAbsent() {
        return ordinal == ABSENT;
    }
}
