package org.consort.quorum;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.internal.InvariantViolation;
import org.jspecify.annotations.Nullable;

/**
 * The current term of this member, and its vote and role in it (§3.3). Term and vote must be stable before any answer
 * that depends on them is sent: see {@link QuorumProtocol#flush}.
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

    private static final int TAG_BITS = 24;

    private final int tagBits;
    private final Set<Long> diverged = new HashSet<>();
    private long number;
    private @Nullable MemberId vote;
    private @Nullable MemberId leader;
    private Role role = Role.FOLLOWER;

    /**
     * @param isDurable true if a candidate tags its term with its identity, like a Paxos ballot. A damaged or copied
     *     disk can lose the record of a term. If that term were used again, different entries would have the same
     *     position and term, and logs that differ would appear to match
     */
    TermState(boolean isDurable) {
        tagBits = isDurable ? TAG_BITS : 0;
    }

    /**
     * Returns the term number as it is shown to operators, without the low bits that hold a hash of the candidate's ID.
     */
    long untagged(long term) {
        return term >>> tagBits;
    }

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

    /**
     * Starts the first term as if all members had voted for {@code first}, which becomes the leader without an
     * election.
     */
    void open(MemberId first, boolean self) {
        InvariantViolation.check(number == 0, "the first term is opened twice");
        number = 1;
        vote = first;
        leader = first;
        role = self ? Role.LEADER : Role.FOLLOWER;
    }

    /** Returns the candidate for which this member has voted in the current term, if any. */
    Optional<MemberId> vote() {
        return Optional.ofNullable(vote);
    }

    /** Restores the term and the vote that this node stored before it restarted. */
    void restore(long then, Optional<MemberId> voted) {
        number = Math.max(number, then);
        vote = voted.orElse(null);
    }

    /**
     * Handles the term of another member. If that term is later than the current term, adopts it, becomes a follower,
     * and returns true.
     */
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

    /**
     * Casts this member's single vote of the current term. Returns false if this member has already voted for another
     * candidate.
     */
    boolean voteFor(MemberId candidate) {
        if (vote != null && !vote.equals(candidate)) {
            return false;
        }
        vote = candidate;
        return true;
    }

    /**
     * Records the leader of the current term. A running pre-vote continues until it is explicitly
     * {@linkplain #endPreVote ended}, because the leader may be able to send frames but not to receive any.
     */
    void follow(MemberId other) {
        InvariantViolation.check(!isLeading(), "a leader follows another leader of its term");
        role = role == Role.PRE_CANDIDATE ? role : Role.FOLLOWER;
        leader = other;
    }

    void endPreVote() {
        role = role == Role.PRE_CANDIDATE ? Role.FOLLOWER : role;
    }

    void becomePreCandidate() {
        InvariantViolation.check(!isLeading(), "a leader becomes a pre-candidate");
        role = Role.PRE_CANDIDATE;
        leader = null;
    }

    void becomeCandidate(MemberId self) {
        InvariantViolation.check(!isLeading(), "a leader becomes a candidate");
        long hash = (self.incarnation() * 31 + self.name().hashCode()) * 0x9E3779B97F4A7C15L >>> Long.SIZE - TAG_BITS;
        number = (untagged(number) + 1 << tagBits) + hash % (1L << tagBits);
        vote = self;
        leader = null;
        role = Role.CANDIDATE;
    }

    void becomeLeader(MemberId self) {
        InvariantViolation.check(self.equals(vote), "a member leads a term in which it has not voted for itself");
        InvariantViolation.check(!isLeading(), "a term is won twice");
        role = Role.LEADER;
        leader = self;
    }

    /** Becomes a follower without a leader. */
    void stepDown() {
        role = Role.FOLLOWER;
        leader = null;
    }

    /**
     * Marks the current term as diverged, and stops following its leader. The leader lacks an entry that is committed
     * here, which means that a disk has lost data. Every log that has an entry of this term lacks the committed entry
     * too.
     */
    void leaderHasDiverged() {
        diverged.add(number);
        stepDown();
    }

    boolean hasDiverged(long term) {
        return !diverged.isEmpty() && diverged.contains(term);
    }
}
