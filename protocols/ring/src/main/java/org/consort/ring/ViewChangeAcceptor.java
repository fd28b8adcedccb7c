package org.consort.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.consort.spi.protocol.UndeliveredTail;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos acceptor of one member for the end of a view. It promises ballots, reports what the member holds, accepts a
 * proposal once it holds all blocks of it, and learns the decision. From the first promise on, the view is frozen at
 * this member.
 */
final class ViewChangeAcceptor {

    private static final long NEXT_DONOR_NANOS = 20_000_000L;

    /** Each request is answered with all missing blocks. On a slow link, more copies would only delay the first one. */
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
     * @param unawaited ranks whose acceptance the coordinator does not wait for, whether or not they are in the next
     *     view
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

    /** True once this member may neither send nor take data of this view any more. */
    boolean isFrozen() {
        return !promised.isNone() || decided;
    }

    FlushReport report() {
        return FlushReport.of(log, status.dead(ring.view()).inContact(), acceptedBallot, accepted);
    }

    /**
     * The blocks after the last delivered one. A member that accepted a proposal with a higher ballot knows what may
     * have been decided.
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

    /** The decision for this view, once this member can carry it out. */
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
     * The number before the cut that this member waits for, which every member of the ring covers; 0 if there is no
     * cut.
     */
    long stableBeforeCut() {
        return pending == null ? 0 : pending.firstNumber() - 1;
    }

    /** Drops the decision, since no member is left that holds the missing blocks. */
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
            // Accepting it later, when its blocks arrive, would break the promise: the report to the new coordinator
            // did not contain this proposal.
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

    /** @return true if this member accepted; then it has told the coordinator, unless it is the coordinator itself */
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
     * Continues with a proposal that waits for blocks: accepts it when this member holds all of them, and fetches the
     * missing ones when that is due.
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

    /** Starts over with the first donor: the proposal is new, or a link has lost requests or answers. */
    void restartFetch() {
        fetchDueNanos = Long.MIN_VALUE;
        fetches = 0;
    }

    /** Asks one member after the other, and pauses when all have been asked. */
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
