package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Timelines;
import org.consort.spi.protocol.ProtocolContext;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the end of one ring: flush, propose, install. Any member may do this; ballots keep two coordinators from
 * deciding different things (Lamport 1998). If a member reports an accepted proposal, the coordinator proposes that one
 * again and never replaces it.
 *
 * <p>The code of this package that ends views uses no lambdas or streams. A member often runs it for the first time
 * right after a crash, and linking them then took longer than everything else that the survivors do.
 */
final class ViewChangeCoordinator {

    private static final long ANSWER_TIMEOUT_NANOS = 2_000_000_000L;

    private final ViewChangeAcceptor acceptor;
    private final RingTopology ring;
    private final MemberStatus status;
    private final ViewChangeSender sender;
    private final ProtocolContext context;
    private final BypassPolicy bypass;
    private final int resilience;
    private final Map<Integer, FlushReport> reports = new HashMap<>();
    private final BitSet accepts = new BitSet();
    /** The members whose answer is due, since {@link #beganNanos} at least. */
    private BitSet awaited = new BitSet();

    private BitSet unawaitedAtProposal = new BitSet();
    private BitSet bypassedAtProposal = new BitSet();
    private BitSet crashedAtProposal = new BitSet();
    private Ballot ballot = Ballot.NONE;
    private @Nullable ViewProposal proposal;
    private boolean settled;
    private boolean lastLeaves;
    private boolean stalled;
    /** Whether the members have to report again whom they hear. */
    private boolean needsNewReports;

    private long beganNanos;
    private long retransmitDueNanos;

    ViewChangeCoordinator(
            ViewChangeAcceptor acceptor,
            RingTopology ring,
            MemberStatus status,
            ViewChangeSender sender,
            ProtocolContext context,
            BypassPolicy bypass,
            int resilience) {
        this.bypass = bypass;
        this.acceptor = acceptor;
        this.ring = ring;
        this.status = status;
        this.sender = sender;
        this.context = context;
        this.resilience = resilience;
    }

    boolean isActive() {
        return !ballot.isNone();
    }

    /** True if only this member is left, and it wants to leave: there is no next view. */
    boolean lastLeaves() {
        return lastLeaves;
    }

    /** True if this member itself decided how the view ends: it may be the only one that knows. */
    boolean hasSettled() {
        return settled;
    }

    /**
     * Rank of the member that should coordinate: the oldest one that stays in the ring. It is -1 if all members of the
     * ring are gone.
     */
    int candidate() {
        BitSet passedOver = withBypassed(status.gone(ring.view()));
        passedOver.or(ring.bypassed());
        int oldestInRing = passedOver.nextClearBit(0);
        return oldestInRing < ring.size() ? oldestInRing : -1;
    }

    /**
     * Reports that only bypassed members are left. They are no quorum, so they don't begin a ballot that would stop the
     * ring if it runs.
     */
    void stallWithoutRing(long nowNanos) {
        BitSet present = status.gone(ring.view());
        present.flip(0, ring.size());
        stall(present, nowNanos);
    }

    /** True if the member that started this ballot is not expected to finish it. */
    boolean isAbandoned(Ballot other) {
        BitSet absent = withBypassed(status.gone(ring.view()));
        for (int rank = absent.nextSetBit(0); rank >= 0; rank = absent.nextSetBit(rank + 1)) {
            if (ring.ordinal(rank) == other.coordinator()) {
                return true;
            }
        }
        return false;
    }

    /** Starts a ballot that is higher than all seen. */
    void begin(Ballot seen, long nowNanos) {
        Ballot highest = seen.compareTo(acceptor.promised()) > 0 ? seen : acceptor.promised();
        ballot = new Ballot(highest.attempt() + 1, ring.ordinal(ring.self()));
        acceptor.promise(ballot);
        reports.clear();
        accepts.clear();
        proposal = null;
        beganNanos = nowNanos;
        retransmitDueNanos = nowNanos;
        step(nowNanos);
    }

    /** Gives up if the other ballot is higher. */
    void yieldTo(Ballot other) {
        if (isActive() && other.compareTo(ballot) > 0) {
            ballot = Ballot.NONE;
        }
    }

    void report(int from, Ballot answered, FlushReport report, long nowNanos) {
        if (isActive() && answered.equals(ballot) && proposal == null) {
            reports.put(from, report);
            step(nowNanos);
        }
    }

    void accept(int from, Ballot answered, long nowNanos) {
        if (isActive() && answered.equals(ballot) && proposal != null) {
            accepts.set(from);
            step(nowNanos);
        }
    }

    /** Takes all steps that have become possible, and repeats messages that were not answered. */
    void step(long nowNanos) {
        if (!isActive() || settled) {
            return;
        }
        if (proposal == null) {
            propose(nowNanos);
        }
        if (proposal != null) {
            settle(proposal, nowNanos);
        }
        if (!settled && nowNanos >= retransmitDueNanos) {
            retransmitDueNanos = nowNanos + ring.retransmitNanos();
            retransmit(nowNanos);
        }
    }

    private void propose(long nowNanos) {
        // Missing at first, and when it was dropped. Others are asked again.
        if (!reports.containsKey(ring.self())) {
            reports.put(ring.self(), acceptor.report());
        }
        if (!answeredByAllAwaited(nowNanos)) {
            return;
        }
        BitSet staying = reported();
        staying.andNot(unawaited(nowNanos));
        // Suspected members do not count, even if they answer: the next view would have fewer copies of the state.
        boolean enoughStay = permits(staying);
        useReports(enoughStay, staying);
        Optional<ViewProposal> accepted = highestAccepted();
        if (!permits(reported()) || !enoughStay && accepted.isEmpty()) {
            stall(staying, nowNanos);
            return;
        }
        if (accepted.isEmpty() && othersMayReturn(staying, nowNanos)) {
            return;
        }
        // The next view would soon be followed by a smaller one, without any of those that this one leaves out.
        needsNewReports = accepted.isEmpty() && status.isUndecided(ring.view(), staying, nowNanos);
        if (needsNewReports) {
            return;
        }
        ViewProposal chosen = accepted.isPresent() ? inTimeline(accepted.get(), nowNanos) : newProposal(nowNanos);
        if (chosen.members().isEmpty()) {
            lastLeaves = true;
            return;
        }
        proposal = chosen;
        unawaitedAtProposal = unawaited(nowNanos);
        bypassedAtProposal = bypassed(nowNanos);
        crashedAtProposal = crashed();
        beganNanos = nowNanos;
        retransmitDueNanos = nowNanos;
        if (acceptor.propose(
                ring.self(), ballot, new ViewChangeAcceptor.AcceptRequest(chosen, unawaitedAtProposal), nowNanos)) {
            accepts.set(ring.self());
        }
    }

    /**
     * Whether to wait for others after too few members could be reached. If the first ones continued without them, the
     * state would be at these few only, until the others had received it again.
     */
    private boolean othersMayReturn(BitSet staying, long nowNanos) {
        return status.mayReturn(nowNanos)
                && silentBeside(staying) > bypassed(nowNanos).cardinality();
    }

    /**
     * Members that want to leave have to wait for another view if the others do not outnumber the silent ones without
     * them.
     */
    private boolean mayLeaveNow(BitSet answering) {
        int staying = 0;
        for (int rank = answering.nextSetBit(0); rank >= 0; rank = answering.nextSetBit(rank + 1)) {
            staying += status.isLeaving(ring.id(rank)) ? 0 : 1;
        }
        int silent = silentBeside(answering);
        return ring.view().policy() != View.Policy.MAJORITY || silent == 0 || staying > silent;
    }

    private int silentBeside(BitSet answering) {
        BitSet silent = (BitSet) answering.clone();
        silent.or(status.dead(ring.view()).all());
        return ring.size() - silent.cardinality();
    }

    /**
     * Uses reports of members that are about to be excluded only if too few members stay. Then a proposal that was
     * accepted before may already be decided, and has to be found. The dead are no donors of blocks.
     */
    private void useReports(boolean enoughStay, BitSet staying) {
        BitSet used = staying;
        if (!enoughStay) {
            used = reported();
            used.andNot(crashed());
        }
        keepReportsOf(used);
    }

    private void keepReportsOf(BitSet ranks) {
        for (int rank = 0; rank < ring.size(); rank++) {
            if (!ranks.get(rank)) {
                reports.remove(rank);
            }
        }
    }

    private void settle(ViewProposal proposed, long nowNanos) {
        if (!isWithin(unawaited(nowNanos), unawaitedAtProposal) || !isWithin(crashed(), crashedAtProposal)) {
            // The blocks that only a dead member held are lost, even if it was suspected before: they can't be fetched
            // from it any more.
            begin(ballot, nowNanos);
            return;
        }
        if (!accepts.get(ring.self()) && acceptor.proceed(nowNanos)) {
            accepts.set(ring.self());
        }
        if (!acceptedByAllAwaited(proposed, nowNanos)) {
            return;
        }
        if (!permits(accepts)) {
            stall(accepts, nowNanos);
            return;
        }
        if (proposed.timeline() == ring.view().timeline() && !mayKeepTimeline(accepts)) {
            return;
        }
        settled = true;
        for (int rank : others()) {
            sender.install(ring.id(rank), proposed);
        }
        acceptor.decide(proposed, nowNanos);
    }

    private void retransmit(long nowNanos) {
        ViewProposal proposed = proposal;
        for (int rank : others()) {
            if (proposed == null && (stalled || needsNewReports || !reports.containsKey(rank))) {
                sender.flush(rank, ballot);
            } else if (proposed != null && !accepts.get(rank)) {
                sender.propose(rank, ballot, new ViewChangeAcceptor.AcceptRequest(proposed, unawaitedAtProposal));
            }
        }
        complain(nowNanos);
    }

    /**
     * Complains about members that do not answer. One that could not be reached until now has as much time as the
     * others.
     */
    private void complain(long nowNanos) {
        BitSet due = unawaited(nowNanos);
        due.flip(0, ring.size());
        due.andNot(proposal == null ? reported() : accepts);
        if (!isWithin(due, awaited)) {
            beganNanos = nowNanos;
        }
        awaited = due;
        if (nowNanos - beganNanos > ANSWER_TIMEOUT_NANOS) {
            beganNanos = nowNanos;
            for (int rank = due.nextSetBit(0); rank >= 0; rank = due.nextSetBit(rank + 1)) {
                if (rank != ring.self()) {
                    context.complain(ring.id(rank), "it did not answer during a view change");
                }
            }
        }
    }

    private Optional<ViewProposal> highestAccepted() {
        Ballot highest = Ballot.NONE;
        Optional<ViewProposal> chosen = Optional.empty();
        for (Map.Entry<Integer, FlushReport> entry : reports.entrySet()) {
            FlushReport report = entry.getValue();
            if (report.accepted().isPresent() && report.acceptedBallot().compareTo(highest) > 0) {
                highest = report.acceptedBallot();
                chosen = Optional.of(report.accepted().get().from(entry.getKey()));
            }
        }
        return chosen;
    }

    private ViewProposal newProposal(long nowNanos) {
        View view = ring.view();
        List<Member> next = new ArrayList<>();
        boolean[] leaving = new boolean[view.size()];
        BitSet answering = reported();
        answering.andNot(unawaited(nowNanos));
        BitSet bypassed = bypassed(nowNanos);
        BitSet nextBypassed = new BitSet();
        // Joiners would not know of the bypass, and the ring might be too short without the leavers.
        boolean mayLeave = bypassed.isEmpty() && mayLeaveNow(answering);
        for (int rank = 0; rank < view.size(); rank++) {
            MemberId id = ring.id(rank);
            leaving[rank] = !answering.get(rank) && !bypassed.get(rank) || mayLeave && status.isLeaving(id);
            if (!leaving[rank]) {
                nextBypassed.set(next.size(), bypassed.get(rank));
                next.add(view.members().get(rank));
            }
        }
        int ordinal = bypassed.isEmpty() ? addJoiners(next, view.nextOrdinal(), nowNanos) : view.nextOrdinal();
        return DeliveryCut.of(
                reports, leaving, new DeliveryCut.Next(nextTimeline(nowNanos), ordinal, next, nextBypassed));
    }

    private int addJoiners(List<Member> next, int firstOrdinal, long nowNanos) {
        // At most as many newcomers as members that stay: else a few deaths could take all copies of the last entries.
        int limit = Math.min(RingTopology.MEMBER_LIMIT, 2 * next.size());
        int ordinal = firstOrdinal;
        for (Member joiner : status.joiners(ring.view(), nowNanos)) {
            if (isFree(joiner.name(), next) && next.size() < limit) {
                next.add(new Member(ordinal++, joiner.id(), joiner.addresses(), joiner.properties()));
            }
        }
        return ordinal;
    }

    private static boolean isFree(String name, List<Member> members) {
        for (Member member : members) {
            if (member.name().equals(name)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a proposal that was accepted before. It is unchanged, but gets a new timeline if the remaining members
     * are too few to rule out that another part of this view decides something else on the old one.
     */
    private ViewProposal inTimeline(ViewProposal kept, long nowNanos) {
        return kept.timeline() == ring.view().timeline() ? kept.onTimeline(nextTimeline(nowNanos)) : kept;
    }

    /**
     * The same timeline, unless another part of this view might continue too. Each ballot that leaves the timeline has
     * a new timeline of its own.
     */
    private long nextTimeline(long nowNanos) {
        View view = ring.view();
        BitSet living = reported();
        living.andNot(unawaited(nowNanos));
        long own = ((long) ballot.attempt() << Integer.SIZE) + ballot.coordinator();
        return mayKeepTimeline(living)
                ? view.timeline()
                : Timelines.sibling(view.timeline(), mix(mix(view.timeline() + 31 * view.number()) + own));
    }

    /** Whether so many members can decide at most one proposal. If not, the decision must be on another timeline. */
    private boolean mayKeepTimeline(BitSet present) {
        View view = ring.view();
        return view.policy() != View.Policy.LAST_SURVIVOR || Quorum.isMajority(view, present, dead(present));
    }

    /** Steele, Lea, Flood 2014: the finalizer of SplitMix64. */
    private static long mix(long seed) {
        long z = (seed ^ (seed >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    private boolean permits(BitSet present) {
        return Quorum.permits(ring, present, dead(present), resilience);
    }

    /** A dead member that did not leave out one of the present members took part in no decision without them. */
    private DeadRanks dead(BitSet present) {
        DeadRanks known = status.dead(ring.view());
        BitSet inContact = (BitSet) known.inContact().clone();
        for (Map.Entry<Integer, FlushReport> entry : reports.entrySet()) {
            if (present.get(entry.getKey())) {
                inContact.or(entry.getValue().diedInContact());
            }
        }
        inContact.and(known.all());
        return new DeadRanks(known.all(), inContact);
    }

    private BitSet reported() {
        BitSet ranks = new BitSet();
        for (int rank : reports.keySet()) {
            ranks.set(rank);
        }
        return ranks;
    }

    /** The members that the next ring does without: they are excluded or bypassed. */
    private BitSet unawaited(long nowNanos) {
        return withBypassed(excluded(nowNanos));
    }

    /** These members, and those that a ring without them would bypass. */
    private BitSet withBypassed(BitSet gone) {
        BitSet ranks = bypass.choose(gone);
        ranks.or(gone);
        return ranks;
    }

    private BitSet bypassed(long nowNanos) {
        return bypass.choose(excluded(nowNanos));
    }

    /** The members that are gone, or must be excluded because of a broken link. */
    private BitSet excluded(long nowNanos) {
        BitSet ranks = new BitSet();
        for (int rank = 0; rank < ring.size(); rank++) {
            ranks.set(rank, status.mustBeExcluded(ring.view(), ring.id(rank), nowNanos));
        }
        return ranks;
    }

    private BitSet crashed() {
        BitSet ranks = new BitSet();
        for (int rank = 0; rank < ring.size(); rank++) {
            ranks.set(rank, status.isCrashed(ring.id(rank)));
        }
        return ranks;
    }

    private static boolean isWithin(BitSet ranks, BitSet others) {
        BitSet rest = (BitSet) ranks.clone();
        rest.andNot(others);
        return rest.isEmpty();
    }

    private boolean answeredByAllAwaited(long nowNanos) {
        BitSet awaited = unawaited(nowNanos);
        awaited.flip(0, ring.size());
        awaited.andNot(reported());
        return awaited.isEmpty();
    }

    private boolean acceptedByAllAwaited(ViewProposal proposed, long nowNanos) {
        BitSet unawaited = unawaited(nowNanos);
        unawaited.or(bypassedAtProposal);
        for (int rank = 0; rank < ring.size(); rank++) {
            if (!accepts.get(rank) && proposed.contains(ring.id(rank)) && !unawaited.get(rank)) {
                return false;
            }
        }
        return true;
    }

    private List<Integer> others() {
        List<Integer> ranks = new ArrayList<>(ring.size());
        for (int rank = 0; rank < ring.size(); rank++) {
            if (rank != ring.self() && !status.isCrashed(ring.id(rank))) {
                ranks.add(rank);
            }
        }
        return ranks;
    }

    private void stall(BitSet present, long nowNanos) {
        stalled = true;
        status.stalls();
        String silent = missing(present, false);
        String dead = missing(present, true);
        String broken = status.brokenLinks(ring.view(), nowNanos);
        String why = "only " + present.cardinality() + " of " + ring.size() + " members of view "
                + ring.view().number() + " respond, too few for " + bound(present)
                + (silent.isEmpty() ? "" : "; waiting for " + silent)
                + (broken.isEmpty() ? "" : "; " + broken)
                + (dead.isEmpty()
                        ? ""
                        : "; " + dead + " have crashed, and may have formed another view before crashing");
        context.stalled(why);
    }

    /** The members that are missing, and have not died in contact: the dead ones, or those that may return. */
    private String missing(BitSet present, boolean dead) {
        BitSet inContact = dead(present).inContact();
        return ring.view().members().stream()
                .filter(member -> !present.get(ring.view().rankOf(member.id())))
                .filter(member -> status.isCrashed(member.id()) == dead
                        && !inContact.get(ring.view().rankOf(member.id())))
                .map(Member::name)
                .collect(Collectors.joining(", "));
    }

    private String bound(BitSet present) {
        if (!Quorum.permitsByPolicy(ring.view(), present, dead(present))) {
            return "policy " + ring.view().policy();
        }
        String rule = resilience == RingSettings.ALL ? "a ring that bypassed them" : "ring.resilience = " + resilience;
        return rule + ", because delivered messages may exist only on the missing members";
    }
}
