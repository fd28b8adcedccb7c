package org.consort.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.consort.spi.protocol.UndeliveredTail;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos acceptor of one member in the view change that ends a ring. It promises ballots, reports what the member
 * holds, accepts a proposal once the member holds all of the proposal's blocks, and learns the decision. From the first
 * promise on, the ring is frozen at this member, which means that it orders no more blocks.
 */
final class ViewChangeAcceptor {

    private static final long NEXT_DONOR_NANOS = 20_000_000L;

    /**
     * The pause after all members have been asked for the missing blocks. Each request is answered with all missing
     * blocks, so on a slow link, further copies would only delay the first copy.
     */
    private static final long FETCH_RETRY_NANOS = 1_000_000_000L;

    private final ViewLog log;
    private final RingTopology ring;
    private final ViewChangeSender sender;
    private final MemberStatus status;
    private Ballot promised = Ballot.NONE;
    private Ballot acceptedBallot = Ballot.NONE;
    private Optional<ViewProposal> accepted = Optional.empty();
    private @Nullable ViewProposal pending;
    private BitSet unawaited = new BitSet();
    private Ballot pendingBallot = Ballot.NONE;
    private int pendingFrom;
    private boolean decided;
    private int fetches;
    private long fetchDueNanos = Long.MIN_VALUE;

    /**
     * A proposal that a coordinator asks this member to accept.
     *
     * @param unawaited the ranks of the members whose acceptance the coordinator does not wait for, whether or not they
     *     are in the next view
     */
    record AcceptRequest(ViewProposal proposal, BitSet unawaited) {}

    ViewChangeAcceptor(ViewLog log, ViewChangeSender sender, MemberStatus status) {
        this.status = status;
        this.log = log;
        this.ring = log.ring();
        this.sender = sender;
    }

    Ballot promised() {
        return promised;
    }

    /**
     * Returns true once this member has stopped ordering for a view change, so that it may neither send nor accept data
     * frames of this ring.
     */
    boolean isFrozen() {
        return !promised.isNone() || decided;
    }

    FlushReport report() {
        return FlushReport.of(log, status.dead(ring.view()).inContact(), acceptedBallot, accepted);
    }

    /**
     * Returns the blocks after the last delivered block. Members are ranked by their accepted ballot, because a member
     * that has accepted a proposal with a higher ballot holds the blocks that may have been decided.
     */
    UndeliveredTail salvage() {
        List<Long> standing = List.of(
                ring.view().number(),
                ring.id().ring(),
                (long) acceptedBallot.attempt(),
                (long) acceptedBallot.coordinator(),
                log.covered());
        List<UndeliveredTail.Entry> entries = new ArrayList<>();
        log.undelivered(accepted.filter(log::holds)).forEach(block -> entries.add(new UndeliveredTail.Ordered(block)));
        return new UndeliveredTail(standing, entries);
    }

    /**
     * Returns the decision that ends this ring, once it is known and this member holds all the blocks that it has to
     * deliver for it.
     */
    Optional<ViewProposal> settled() {
        return decided && pending != null && (log.holds(pending) || !pending.contains(ring.id(ring.self())))
                ? Optional.of(pending)
                : Optional.empty();
    }

    /** True if the decision is known, but this member lacks blocks that it would have to deliver for it. */
    boolean isStranded() {
        return decided && settled().isEmpty();
    }

    /**
     * Returns the last block number before the cut of the pending proposal, or 0 if no proposal is pending. Every
     * member of the ring holds all blocks up to that number.
     */
    long stableBeforeCut() {
        return pending == null ? 0 : pending.firstNumber() - 1;
    }

    /** Discards the decision. Called when no member is left that holds the missing blocks. */
    void dropDecision() {
        decided = false;
        pending = null;
    }

    /** Promises a ballot. Returns false if a higher one was promised before. */
    boolean promise(Ballot ballot) {
        if (ballot.compareTo(promised) < 0) {
            return false;
        }
        promised = ballot;
        if (!decided && pendingBallot.compareTo(ballot) < 0) {
            // Drop the pending proposal. Accepting it later, when its blocks arrive, would break the promise, because
            // the report to the new coordinator did not contain this proposal.
            pending = null;
        }
        return true;
    }

    void flush(int from, Ballot ballot) {
        if (decided && pending != null) {
            sender.install(ring.id(from), pending);
        } else if (promise(ballot)) {
            sender.report(from, ballot, status.suspected(ring.view()), report());
        } else {
            sender.refuse(from, promised);
        }
    }

    /**
     * @return true if this member has accepted the proposal; in that case it has also notified the coordinator, unless
     *     it is the coordinator itself
     */
    boolean propose(int from, Ballot ballot, AcceptRequest asked, long nowNanos) {
        if (decided) {
            return false;
        }
        if (!promise(ballot)) {
            sender.refuse(from, promised);
            return false;
        }
        if (!ballot.equals(pendingBallot)) {
            restartFetch();
        }
        pending = asked.proposal();
        unawaited = asked.unawaited();
        pendingBallot = ballot;
        pendingFrom = from;
        return proceed(nowNanos);
    }

    void decide(ViewProposal proposal, long nowNanos) {
        if (!decided) {
            decided = true;
            if (pending == null || !Arrays.equals(pending.neededSeqs(ring.size()), proposal.neededSeqs(ring.size()))) {
                restartFetch();
            }
            pending = proposal;
            proceed(nowNanos);
        }
    }

    /**
     * Advances the pending proposal. Accepts the proposal and returns true if this member holds all of its blocks.
     * Otherwise fetches the missing blocks, if a request is due.
     */
    boolean proceed(long nowNanos) {
        ViewProposal proposal = pending;
        if (proposal == null) {
            return false;
        }
        if (!log.holds(proposal)) {
            fetch(proposal, nowNanos);
            return false;
        }
        if (decided) {
            return false;
        }
        if (!sender.leaveOut(new AcceptRequest(proposal, unawaited), status)) {
            return false;
        }
        accepted = Optional.of(proposal);
        acceptedBallot = pendingBallot;
        if (pendingFrom != ring.self()) {
            sender.accept(pendingFrom, pendingBallot);
        }
        return true;
    }

    /** Continues with the pending proposal, unless it was accepted before. */
    void proceedIfWaiting(long nowNanos) {
        if (pending != null && (decided || !acceptedBallot.equals(pendingBallot))) {
            proceed(nowNanos);
        }
    }

    /**
     * Restarts the fetching of missing blocks with the first donor. Called when the proposal is new, or when a link may
     * have lost requests or responses.
     */
    void restartFetch() {
        fetchDueNanos = Long.MIN_VALUE;
        fetches = 0;
    }

    /** Requests the missing blocks from one member after the other, and pauses when all members have been asked. */
    private void fetch(ViewProposal proposal, long nowNanos) {
        if (nowNanos < fetchDueNanos || !log.reaches(proposal)) {
            return;
        }
        fetchDueNanos = nowNanos + ((fetches + 1) % ring.size() == 0 ? FETCH_RETRY_NANOS : NEXT_DONOR_NANOS);
        long[] needed = proposal.neededSeqs(ring.size());
        for (int origin = 0; origin < needed.length; origin++) {
            long held = log.origin(origin).held();
            int donor = (proposal.donors()[origin] + fetches) % ring.size();
            if (held < needed[origin] && donor != ring.self()) {
                sender.fetch(donor, new MissingBlocks(origin, held + 1, needed[origin]));
            }
        }
        fetches++;
    }
}
