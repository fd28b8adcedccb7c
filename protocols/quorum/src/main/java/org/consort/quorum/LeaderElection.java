package org.consort.quorum;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.consort.MemberId;
import org.jspecify.annotations.Nullable;

/** Elects a leader (§3.4), after a pre-vote that disturbs nobody (§9.6). */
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

    /** The term of {@link #votes}; -1 once this member has won it. */
    private long candidateTerm = -1;

    private boolean wasStoring;
    private long dueNanos;
    private long attempt;
    /** Counted since the last contact with a leader. */
    private int tries;

    /** Whether this member has let a better candidate go first, since a leader was heard. */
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

    /** Another member got this one's vote. It needs time to win, more so if the disks are slow. */
    private void voted(long nowNanos) {
        timer.stop();
        tries = 0;
        dueNanos = nowNanos + electionNanos() + jitter(electionNanos());
    }

    /** There is no leader: shortens the election timeout. */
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
                // Otherwise it would never report the stall, and would keep accepting joiners.
                term.stepDown();
            }
            // A member that could not store its own vote does not become a candidate.
            dueNanos = Math.max(dueNanos, nowNanos + RETRY_NANOS);
        }
        // The time that this member needs to store its term and vote does not count.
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

    /** Becomes a candidate: after a pre-vote, or without one if the leader asks for that (§3.10). */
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

    /** A link is new. A request that was sent before may be lost. */
    void linkUp(MemberId peer) {
        for (Voter voter : log.nextConfig().all()) {
            if (voter.id().equals(peer)) {
                requested.clear(voter.seat());
            }
        }
    }

    /** Sends the requests and answers of a burst. The term and the vote in them are final now. */
    void burstEnd() {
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
     * Another member requests a vote in its term, or a pre-vote for the next one. A member whose log has not begun
     * votes for any candidate: it is asked only by those that know its view to be committed, and it holds nothing that
     * they could lack.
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
            // While a vote is being stored, its election has not failed yet.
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
     * Members lose their leader at about the same time. If all of them became candidates, the vote would be split. So a
     * member lets a better candidate go first, but only once: that one may be unable to win. It asks a worse candidate
     * again, which may have heard the leader a moment ago.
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
            // About one round trip: answers to this member's own pre-vote must not make it a candidate after all.
            long waitNanos = Math.max(2 * STAGGER_NANOS, timer.responseNanos() / 2 - 3 * STAGGER_NANOS);
            dueNanos = nowNanos + waitNanos + seniority(term.leader().orElse(null)) * STAGGER_NANOS;
        }
    }

    private boolean isOlder(MemberId other) {
        return context.durable().isDurable()
                ? other.compareTo(context.self()) < 0
                : log.ordinalOf(other) < context.seat();
    }

    /** Handles an answer, with the term of the member that gives it. */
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

    /** The voters that have granted a request. */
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
         * True if the sender's log contains everything that a member whose log ends here can have committed (§3.6.1).
         */
        boolean isUpToDate(long otherLast, long otherLastTerm) {
            return lastTerm > otherLastTerm || lastTerm == otherLastTerm && last >= otherLast;
        }
    }

    /** An answer, with the term of the member that gives it, to a request from the term {@code requestTerm}. */
    record VoteResponse(long term, boolean isPreVote, boolean granted, long requestTerm) {}

    /** An answer that must still be sent. */
    private record PendingResponse(MemberId to, boolean isPreVote, boolean granted, long requestTerm) {}

    /**
     * Whether this member may become a candidate. A voter may. So may a member whose vote is taken away by a
     * configuration that is not known to be committed: it can be the only one that has this configuration, and then no
     * member without it is elected (§4.2.2). Its own vote does not count.
     */
    private boolean isPromotable() {
        if (log.base().isUnknown()) {
            return false;
        }
        return log.config().has(context.seat())
                || log.configAt() > delivery.committed()
                        && log.bound(log.baseAt(log.configAt()).config()).has(context.seat());
    }

    /** If the leader is suspected or dead, the oldest remaining voter does not wait. */
    private void detectLeaderLoss(long nowNanos) {
        MemberId leader = term.leader().orElse(null);
        if (leader != null && status.isGone(leader) && (!leader.equals(lost) || lostTerm != term.number())) {
            lost = leader;
            lostTerm = term.number();
            dueNanos = Math.min(dueNanos, nowNanos + seniority() * STAGGER_NANOS);
        }
    }

    /** The liveness of a member has changed, so an election that failed before may succeed now. */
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
        // On a slow network, the answers take longer than the first pauses.
        long firstNanos = Math.max(RETRY_NANOS, timer.responseNanos() * 2 / 5);
        long pauseNanos = Math.min(firstNanos << Math.min(tries++, MAX_SHIFT), electionNanos());
        dueNanos = nowNanos + pauseNanos + jitter(pauseNanos) + seniority() * STAGGER_NANOS;
    }

    /**
     * If the last view admits a joiner and is committed, the joiner may have voted with the dead half. A majority of
     * either configuration has a member in common with all quorums of both.
     */
    private boolean isQuorum(Votes granted) {
        return log.isAdmitting()
                ? context.quorum().of(log.nextConfig(), granted)
                        || context.quorum().of(log.config(), granted, false)
                : context.quorum().of(log.config(), granted);
    }

    /**
     * A vote is sent when it is on disk. It counts however late that is, even if the candidate has begun another
     * pre-vote.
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

    /** Replaces a random timeout: it differs by member, term and attempt, but is the same in every run. */
    private long jitter(long rangeNanos) {
        long z = context.seat() * 0x9E3779B97F4A7C15L + term.number() * 0xBF58476D1CE4E5B9L + attempt;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return Long.remainderUnsigned(z ^ z >>> 31, rangeNanos);
    }
}
