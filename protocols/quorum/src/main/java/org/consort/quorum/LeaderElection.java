package org.consort.quorum;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.consort.MemberId;
import org.consort.internal.InvariantViolation;
import org.jspecify.annotations.Nullable;

/**
 * Runs Raft's leader election at this member (§3.4), both as a candidate and as a voter. Each election is preceded by a
 * pre-vote, which does not increase the term and so does not disrupt a working leader (§9.6).
 */
final class LeaderElection {

    private static final long MILLI = 1_000_000;
    private static final long STAGGER_NANOS = 15 * MILLI;
    private static final long RETRY_NANOS = 60 * MILLI;
    private static final int MAX_SHIFT = 8;
    private static final long HELLO_NANOS = 100 * MILLI;

    private final RaftContext context;
    private final RaftLog log;
    private final TermState term;
    private final MemberStatus status;
    private final CommitDelivery delivery;
    private final ElectionTimer timer;
    private final Votes preVotes = new Votes();
    private final Votes votes = new Votes();
    private final BitSet requested = new BitSet();
    private final List<PendingResponse> pendingResponses = new ArrayList<>();
    private @Nullable MemberId lost;
    private long lostTerm = -1;

    /** The term in which {@link #votes} are being collected; -1 once this member has won that election. */
    private long candidateTerm = -1;

    private boolean wasStoring;
    private long dueNanos;
    private long attempt;
    /** The number of election attempts since the last contact with a leader, for exponential backoff. */
    private int tries;

    /** True if this member has deferred to a better candidate since its last contact with a leader. */
    private boolean yielded;

    private long knownChanges;

    LeaderElection(RaftContext context, CommitDelivery delivery, ElectionTimer timer) {
        this.timer = timer;
        this.context = context;
        this.delivery = delivery;
        this.log = context.log();
        this.term = context.term();
        this.status = context.status();
    }

    /**
     * Starts the first election timeout. It is short, so the group does not wait long for a first leader that is
     * missing or has not started.
     */
    void begin(long nowNanos) {
        dueNanos = nowNanos + seniority() * RETRY_NANOS;
    }

    /** Records contact with the leader, which reports how long it has waited for a quorum to respond. */
    void onLeaderContact(MemberId leader, long unansweredNanos, long nowNanos) {
        if (timer.onLeaderContact(leader, unansweredNanos, nowNanos)) {
            term.endPreVote();
            tries = 0;
            yielded = false;
            dueNanos = Long.MAX_VALUE;
        }
    }

    /**
     * Postpones this member's own candidacy after it has voted for another member. That candidate needs time to win,
     * especially if the disks are slow.
     */
    private void voted(long nowNanos) {
        timer.stop();
        tries = 0;
        dueNanos = nowNanos + electionNanos() + jitter(electionNanos());
    }

    /** Shortens the election timeout. Called when this member has no leader. */
    void shortenTimeout(long nowNanos) {
        dueNanos = Math.min(dueNanos, nowNanos + RETRY_NANOS + jitter(RETRY_NANOS));
    }

    long nextDeadlineNanos() {
        return Math.min(dueNanos, timer.nextDeadlineNanos());
    }

    /** Starts a pre-vote if the election timeout is over. Does nothing at the leader. */
    void tick(long nowNanos) {
        if (term.isLeading()) {
            return;
        }
        if (timer.expires(nowNanos)) {
            dueNanos = Math.min(dueNanos, nowNanos + seniority(term.leader().orElse(null)) * STAGGER_NANOS);
        }
        detectLeaderLoss(nowNanos);
        onLivenessChanged(nowNanos);
        if (!context.durable().failureReason().isEmpty()) {
            if (term.hasLeader() && !hasLiveLeader(context.self(), false, nowNanos)) {
                // Forget the failed leader. Otherwise this member would never report the stall, and would keep
                // accepting joiners.
                term.stepDown();
            }
            // A member that could not store its own vote does not become a candidate.
            dueNanos = Math.max(dueNanos, nowNanos + RETRY_NANOS);
        }
        // The time that this member needs to store its term and vote does not count towards the election timeout.
        if (wasStoring || isStoringTerm()) {
            dueNanos = Math.max(dueNanos, nowNanos + RETRY_NANOS * (1 + seniority()));
        }
        wasStoring = isStoringTerm();
        if (nowNanos < dueNanos) {
            return;
        }
        if (isPromotable()) {
            preVote(nowNanos);
        } else {
            dueNanos = nowNanos + HELLO_NANOS;
            term.stepDown();
            if (delivery.isMember()) {
                sendHello();
            }
        }
    }

    private boolean isStoringTerm() {
        return context.durable().isBegun() && !context.durable().isTermStable();
    }

    /**
     * Becomes a candidate, either after a successful pre-vote, or without a pre-vote if the leader is transferring its
     * leadership (§3.10).
     */
    void campaign(long nowNanos) {
        if (isPromotable()
                && !term.isLeading()
                && context.durable().failureReason().isEmpty()) {
            resetTimeout(nowNanos);
            term.becomeCandidate(context.self());
            candidateTerm = term.number();
            request(votes, nowNanos);
        }
    }

    /**
     * Schedules the vote request to this peer to be sent again, because a request that was sent over the previous link
     * may be lost.
     */
    void linkUp(MemberId peer) {
        for (Voter voter : log.nextConfig().all()) {
            if (voter.id().equals(peer)) {
                requested.clear(voter.seat());
            }
        }
    }

    /**
     * Sends the pending vote requests and responses at the end of a burst, when the term and the vote that they depend
     * on are final.
     */
    void burstEnd() {
        InvariantViolation.check(context.durable().isTermStable(), "a vote is sent before it is on disk");
        for (PendingResponse answer : pendingResponses) {
            context.sender().vote(answer.to(), !answer.isPreVote(), answer.granted(), answer.requestTerm());
        }
        pendingResponses.clear();
        boolean asks = term.role() == TermState.Role.PRE_CANDIDATE || term.role() == TermState.Role.CANDIDATE;
        Votes granted = term.role() == TermState.Role.CANDIDATE ? votes : preVotes;
        for (Voter voter : asks ? log.nextConfig().all() : List.<Voter>of()) {
            if (!requested.get(voter.seat()) && !granted.has(voter.seat()) && requestVote(voter)) {
                requested.set(voter.seat());
            }
        }
    }

    /**
     * Handles another member's request for a vote in its term, or for a pre-vote for the next term. A joiner whose
     * in-memory log has no base yet votes for any candidate. This is safe, because only candidates that know the
     * joiner's view to be committed ask for its vote, and the joiner holds no entries that they could lack.
     */
    void onVoteRequest(MemberId from, VoteRequest request, long nowNanos) {
        if (term.advanceTo(request.term())) {
            shortenTimeout(nowNanos);
        }
        boolean could = request.term() == term.number()
                && !term.hasDiverged(request.lastTerm())
                && (log.base().isUnknown()
                        ? !context.durable().isDurable()
                        : request.isUpToDate(log.last(), log.lastTerm()));
        boolean grants;
        if (request.isPreVote()) {
            // Refuse a pre-vote while this member's own vote is still being stored, because the election for that vote
            // has not failed yet.
            grants = could && !isStoringTerm() && !hasLiveLeader(from, request.leaderIsDead(), nowNanos);
            breakTie(from, request, grants, nowNanos);
        } else {
            grants = could && !term.isLeading() && term.voteFor(from);
            if (grants) {
                term.stepDown();
                voted(nowNanos);
            }
        }
        if (pendingResponses.size() < VoterConfiguration.VOTER_LIMIT) {
            pendingResponses.add(new PendingResponse(from, request.isPreVote(), grants, request.term()));
        }
    }

    /**
     * Avoids split votes, which would occur if all members became candidates when they lose their leader at about the
     * same time. This member defers to a better candidate, but only once, because that candidate may be unable to win.
     * If the other candidate is worse, this member repeats its own pre-vote request to it, because that candidate may
     * have refused earlier, while it still had recent contact with the leader.
     */
    private void breakTie(MemberId from, VoteRequest request, boolean grants, long nowNanos) {
        boolean isAhead = !request.isUpToDate(log.last(), log.lastTerm());
        boolean isEqual = request.last() == log.last() && request.lastTerm() == log.lastTerm();
        if (isAhead && term.role() == TermState.Role.PRE_CANDIDATE) {
            linkUp(from);
        } else if (grants && !yielded && isPromotable() && (!isEqual || isOlder(from))) {
            yielded = true;
            term.endPreVote();
            timer.stop();
            // Wait for about one round trip, so that late responses to this member's own pre-vote do not make it a
            // candidate after all.
            long waitNanos = Math.max(2 * STAGGER_NANOS, timer.responseNanos() / 2 - 3 * STAGGER_NANOS);
            dueNanos = nowNanos + waitNanos + seniority(term.leader().orElse(null)) * STAGGER_NANOS;
        }
    }

    private boolean isOlder(MemberId other) {
        return context.durable().isDurable()
                ? other.compareTo(context.self()) < 0
                : log.ordinalOf(other) < context.seat();
    }

    /** Handles a response to a vote or pre-vote request. The response contains the responder's term. */
    void onVoteResponse(MemberId from, VoteResponse answer, long nowNanos) {
        if (term.advanceTo(answer.term())) {
            shortenTimeout(nowNanos);
        }
        if (!answer.granted() || answer.requestTerm() != term.number()) {
            return;
        }
        Votes granted = answer.isPreVote() ? preVotes : votes;
        for (Voter voter : log.nextConfig().all()) {
            if (voter.id().equals(from)) {
                granted.seats.set(voter.seat());
            }
        }
        count(granted, nowNanos);
    }

    /** The set of voters that have granted a request for a vote or a pre-vote. */
    private static final class Votes implements VotePredicate {
        final BitSet seats = new BitSet();

        @Override
        public boolean has(int seat) {
            return seats.get(seat);
        }
    }

    /**
     * A request for a vote or a pre-vote.
     *
     * @param term the term of the sender
     * @param isPreVote whether it is a pre-vote
     * @param last the last position of the sender's log
     * @param lastTerm the term of that position
     * @param leaderIsDead whether the sender has proof that the leader of its term is dead
     */
    record VoteRequest(long term, boolean isPreVote, long last, long lastTerm, boolean leaderIsDead) {

        /**
         * Returns true if the sender's log is at least as up to date as a log that ends at the given position and term.
         * The sender's log then contains everything that the other log can have committed (§3.6.1).
         */
        boolean isUpToDate(long otherLast, long otherLastTerm) {
            return lastTerm > otherLastTerm || lastTerm == otherLastTerm && last >= otherLast;
        }
    }

    /**
     * A response to a vote or pre-vote request. {@code term} is the responder's term, and {@code requestTerm} is the
     * term of the request.
     */
    record VoteResponse(long term, boolean isPreVote, boolean granted, long requestTerm) {}

    /** A response to a request for a vote or a pre-vote that has not been sent yet. */
    private record PendingResponse(MemberId to, boolean isPreVote, boolean granted, long requestTerm) {}

    /**
     * Returns true if this member may become a candidate. Every voter may. A member may also become a candidate if its
     * vote is removed by a configuration that is not known to be committed. It may be the only member that has this
     * configuration entry, in which case no member without the entry can be elected (§4.2.2). Its own vote is not
     * counted in that election.
     */
    private boolean isPromotable() {
        if (log.base().isUnknown()) {
            return false;
        }
        return log.config().has(context.seat())
                || log.configAt() > delivery.committed()
                        && log.bound(log.baseAt(log.configAt()).config()).has(context.seat());
    }

    /**
     * Moves the election forward if the leader is suspected or dead. The oldest remaining voter starts immediately, and
     * the younger voters follow with staggered delays.
     */
    private void detectLeaderLoss(long nowNanos) {
        MemberId leader = term.leader().orElse(null);
        if (leader != null && !status.isGone(leader)) {
            // The leader may be lost again in this term, while a quiescent member has no timer that would notice.
            lostTerm = -1;
        } else if (leader != null && (!leader.equals(lost) || lostTerm != term.number())) {
            lost = leader;
            lostTerm = term.number();
            dueNanos = Math.min(dueNanos, nowNanos + seniority() * STAGGER_NANOS);
        }
    }

    /**
     * Retries the election sooner if the status of a member has changed, because an election that failed before may
     * succeed now.
     */
    private void onLivenessChanged(long nowNanos) {
        if (knownChanges != status.changes()) {
            knownChanges = status.changes();
            if (!term.hasLeader()) {
                tries = 0;
                shortenTimeout(nowNanos);
            }
        }
    }

    private void preVote(long nowNanos) {
        MemberId leader = term.leader().orElse(null);
        if (leader != null) {
            lost = leader;
            lostTerm = term.number();
        }
        resetTimeout(nowNanos);
        term.becomePreCandidate();
        request(preVotes, nowNanos);
    }

    private void resetTimeout(long nowNanos) {
        attempt++;
        timer.stop();
        // Scale the first retry delay with the response time, because on a slow network the responses take longer than
        // the default delay.
        long firstNanos = Math.max(RETRY_NANOS, timer.responseNanos() * 2 / 5);
        long pauseNanos = Math.min(firstNanos << Math.min(tries++, MAX_SHIFT), electionNanos());
        dueNanos = nowNanos + pauseNanos + jitter(pauseNanos) + seniority() * STAGGER_NANOS;
    }

    /**
     * Returns true if the granted votes are a quorum. If the last view admits a joiner, that view may already be
     * committed, and the joiner may have formed a quorum with the dead half of the old voters. The surviving half of
     * the old configuration is therefore not enough. A majority of either configuration is enough, because it
     * intersects all quorums of both.
     */
    private boolean isQuorum(Votes granted) {
        return log.isAdmitting()
                ? context.quorum().of(log.nextConfig(), granted)
                        || context.quorum().of(log.config(), granted, false)
                : context.quorum().of(log.config(), granted);
    }

    /**
     * Counts the granted votes or pre-votes, and makes this member the leader or a candidate if they are a quorum. A
     * voter sends its vote only when the vote is on disk. The vote counts however late it arrives, even if this
     * candidate has begun another pre-vote.
     */
    private void count(Votes granted, long nowNanos) {
        if (granted == votes && candidateTerm == term.number() && isQuorum(votes)) {
            candidateTerm = -1;
            term.becomeLeader(context.self());
        } else if (granted == preVotes && term.role() == TermState.Role.PRE_CANDIDATE && isQuorum(preVotes)) {
            campaign(nowNanos);
        }
    }

    private void request(Votes granted, long nowNanos) {
        requested.clear();
        granted.seats.clear();
        granted.seats.set(context.seat());
        count(granted, nowNanos);
    }

    private boolean requestVote(Voter voter) {
        MemberId leader = lost;
        boolean dead = leader != null && lostTerm == term.number() && status.isCrashed(leader);
        return context.sender().requestVote(voter.id(), term.role() == TermState.Role.CANDIDATE, log, dead);
    }

    private boolean hasLiveLeader(MemberId candidate, boolean leaderIsDead, long nowNanos) {
        if (term.isLeading()) {
            return true;
        }
        MemberId leader = term.leader().orElse(null);
        if (leader == null || leader.equals(candidate) || status.isGone(leader) || leaderIsDead) {
            return false;
        }
        return timer.hasRecentLeaderContact(nowNanos);
    }

    private void sendHello() {
        for (org.consort.Member member : log.view().members()) {
            if (!member.id().equals(context.self())) {
                context.sender().hello(member.id(), log.view().number());
            }
        }
    }

    private long electionNanos() {
        return Math.max(context.settings().electionNanos(), timer.timeoutNanos());
    }

    private int seniority() {
        return seniority(null);
    }

    /** The number of older voters that are not suspected, dead, or the silent leader. */
    private int seniority(@Nullable MemberId silent) {
        int older = 0;
        for (Voter voter : log.config().all()) {
            older += voter.seat() < context.seat()
                            && !status.isGone(voter.id())
                            && !voter.id().equals(silent)
                    ? 1
                    : 0;
        }
        return older;
    }

    /**
     * Returns a deterministic replacement for Raft's randomized timeout. The value differs by member, term and attempt,
     * but is the same in every run.
     */
    private long jitter(long rangeNanos) {
        long z = context.seat() * 0x9E3779B97F4A7C15L + term.number() * 0xBF58476D1CE4E5B9L + attempt;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return Long.remainderUnsigned(z ^ z >>> 31, rangeNanos);
    }
}
