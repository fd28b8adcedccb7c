package org.consort.quorum;

import java.util.Optional;
import org.consort.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The current term of this member, and its vote and role in it (§3.3). Term and vote must be stable before any answer
 * that depends on them is sent: see {@link QuorumProtocol#burstEnd}.
 */
final class TermState {

    /** The role of a member in its term. */
    enum Role {
        /** A follower: replicates the log of the leader, if there is one. */
        FOLLOWER,
        /** A pre-candidate: asks whether it could win the next term (§9.6). */
        PRE_CANDIDATE,
        /** A candidate: requests votes. */
        CANDIDATE,
        /** The leader: orders blocks. */
        LEADER
    }

    private long number;
    private @Nullable MemberId vote;
    private @Nullable MemberId leader;
    private Role role = Role.FOLLOWER;

    long number() {
        return number;
    }

    Role role() {
        return role;
    }

    boolean isLeading() {
        return role == Role.LEADER;
    }

    /** The leader, which may be this member; empty if it is not known. */
    Optional<MemberId> leader() {
        return Optional.ofNullable(leader);
    }

    boolean isLedBy(MemberId id) {
        return id.equals(leader);
    }

    boolean hasLeader() {
        return leader != null;
    }

    /** Starts the first term, in which the votes of all members are for the same one: it leads without an election. */
    void open(MemberId first, boolean self) {
        number = 1;
        vote = first;
        leader = first;
        role = self ? Role.LEADER : Role.FOLLOWER;
    }

    /** The member for which this one has voted in this term. */
    Optional<MemberId> vote() {
        return Optional.ofNullable(vote);
    }

    /** Restores the term and vote of an earlier process. */
    void restore(long then, Optional<MemberId> voted) {
        number = Math.max(number, then);
        vote = voted.orElse(null);
    }

    /** Another member is in this term. If it is a later one, becomes a follower in it and returns true. */
    boolean advanceTo(long other) {
        if (other <= number) {
            return false;
        }
        number = other;
        vote = null;
        leader = null;
        role = Role.FOLLOWER;
        return true;
    }

    /** Gives this member's only vote of the term. Returns false if another candidate has it. */
    boolean voteFor(MemberId candidate) {
        if (vote != null && !vote.equals(candidate)) {
            return false;
        }
        vote = candidate;
        return true;
    }

    /** A pre-vote goes on until it is {@linkplain #endPreVote ended}: the leader may be one that hears nobody. */
    void follow(MemberId other) {
        role = role == Role.PRE_CANDIDATE ? role : Role.FOLLOWER;
        leader = other;
    }

    void endPreVote() {
        role = role == Role.PRE_CANDIDATE ? Role.FOLLOWER : role;
    }

    void becomePreCandidate() {
        role = Role.PRE_CANDIDATE;
        leader = null;
    }

    void becomeCandidate(MemberId self) {
        number++;
        vote = self;
        leader = null;
        role = Role.CANDIDATE;
    }

    void becomeLeader(MemberId self) {
        role = Role.LEADER;
        leader = self;
    }

    /** Becomes a follower without a leader. */
    void stepDown() {
        role = Role.FOLLOWER;
        leader = null;
    }
}
