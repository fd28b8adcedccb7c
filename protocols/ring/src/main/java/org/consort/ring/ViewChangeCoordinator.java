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
 * The Paxos proposer that coordinates the view change at the end of one ring, in the phases flush, propose and install.
 * Any member may act as the coordinator; ballots prevent two coordinators from deciding different proposals (Lamport
 * 1998). If a member reports an accepted proposal, the coordinator proposes that same proposal again, and never
 * replaces it.
 *
 * <p>The view change code in this package uses no lambdas or streams. A member often runs this code for the first time
 * right after a crash, and linking the lambdas at that moment took longer than all the rest of the failover.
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
    /** The members whose response has been outstanding since {@link #beganNanos} or earlier. */
    private BitSet awaited = new BitSet();

    private BitSet unawaitedAtProposal = new BitSet();
    private BitSet bypassedAtProposal = new BitSet();
    private BitSet crashedAtProposal = new BitSet();
    private Ballot ballot = Ballot.NONE;
    private @Nullable ViewProposal proposal;
    private boolean settled;
    private boolean lastLeaves;
    private boolean stalled;
    /** True if the flush must be repeated, so that the members report again which members they suspect. */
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

    /** Returns true if this member is the only remaining member and wants to leave, so that there is no next view. */
    boolean lastLeaves() {
        return lastLeaves;
    }

    /**
     * Returns true if this member has made the decision as the coordinator. It may then be the only member that knows
     * the decision.
     */
    boolean hasSettled() {
        return settled;
    }

    /**
     * Returns the rank of the member that should coordinate, which is the oldest member that stays in the ring. Returns
     * -1 if all members of the ring are suspected or dead.
     */
    int candidate() {
        BitSet passedOver = withBypassed(status.gone(ring.view()));
        passedOver.or(ring.bypassed());
        int oldestInRing = passedOver.nextClearBit(0);
        return oldestInRing < ring.size() ? oldestInRing : -1;
    }

    /**
     * Reports a stall because only bypassed members are left. They can't form a quorum, so they do not start a ballot,
     * which would stop the ring if it is in fact still running.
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

    /** Starts a new ballot that is higher than every ballot that this member has seen. */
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

    /** Abandons this member's ballot if the other ballot is higher. */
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
        // Add this member's own report, which is missing at first and after it has been dropped. Other members whose
        // reports are missing get the flush again.
        if (!reports.containsKey(ring.self())) {
            reports.put(ring.self(), acceptor.report());
        }
        if (!answeredByAllAwaited(nowNanos)) {
            return;
        }
        BitSet staying = reported();
        staying.andNot(unawaited(nowNanos));
        // Suspected members do not count towards the quorum, even if they respond, because the next view would have
        // fewer copies of the state.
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
        // Wait while a broken link between two remaining members is unresolved. The next view would otherwise soon be
        // followed by a smaller view, which would also lack all members that this change leaves out.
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
     * Returns true if the coordinator should wait for more members, because the group has only just recovered from a
     * stall. If the first reachable members continued alone, only these few members would have the state until the
     * other members had received it again.
     */
    private boolean othersMayReturn(BitSet staying, long nowNanos) {
        return status.mayReturn(nowNanos)
                && silentBeside(staying) > bypassed(nowNanos).cardinality();
    }

    /**
     * Returns true if members that want to leave may leave with this view change. They have to wait for a later view
     * if, without them, the responding members would not outnumber the silent members.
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
     * Discards the reports that must not be used. Reports of members that are about to be excluded are used only if too
     * few members stay, because a previously accepted proposal may then already be decided, and has to be found.
     * Reports of dead members are never used, because blocks can't be fetched from them.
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
            // Start a new ballot if more members have failed. The blocks that only a dead member held can no longer be
            // fetched, so this also applies if the dead member was already suspected at the time of the proposal.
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
     * Reports members that do not respond in time to the host. The timeout restarts when a previously unreachable
     * member becomes awaited, so that it gets as much time as the other members.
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
        // No member joins or leaves while a member is bypassed. Joiners would not learn of the bypass, and the ring
        // might be too short without the leaving members.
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
        // Admit at most as many joiners as there are remaining members. Otherwise a few crashes could destroy all
        // copies of the latest entries.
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
     * Returns a previously accepted proposal, so that it can be proposed again. The proposal is unchanged, except that
     * it gets a new timeline if the remaining members are too few to rule out that another part of this view decides a
     * different proposal on the old timeline.
     */
    private ViewProposal inTimeline(ViewProposal kept, long nowNanos) {
        return kept.timeline() == ring.view().timeline() ? kept.onTimeline(nextTimeline(nowNanos)) : kept;
    }

    /**
     * Returns the timeline of the next view. It is the current timeline, unless another part of this view might also
     * continue. In that case, each ballot derives its own new timeline.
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

    /**
     * Returns true if the present members are enough to ensure that at most one proposal is decided on this timeline.
     * If they are not, the decision must start a new timeline.
     */
    private boolean mayKeepTimeline(BitSet present) {
        View view = ring.view();
        return view.policy() != View.Policy.LAST_SURVIVOR || Quorum.isMajority(view, present, dead(present));
    }

    /** Mixes the bits of a number with the finalizer of SplitMix64 (Steele, Lea, Flood 2014). */
    private static long mix(long seed) {
        long z = (seed ^ (seed >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    private boolean permits(BitSet present) {
        return Quorum.permits(ring, present, dead(present), resilience);
    }

    /**
     * Returns the dead members. A dead member counts as having died in contact if at least one present member has proof
     * that the dead member never left it out, because the dead member then took part in no decision without all of the
     * present members.
     */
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

    /**
     * Returns the members that will not be in the next ring, because they are excluded or bypassed. The coordinator
     * does not wait for them.
     */
    private BitSet unawaited(long nowNanos) {
        return withBypassed(excluded(nowNanos));
    }

    /** Returns the given members, together with the members that a ring without them would bypass. */
    private BitSet withBypassed(BitSet gone) {
        BitSet ranks = bypass.choose(gone);
        ranks.or(gone);
        return ranks;
    }

    private BitSet bypassed(long nowNanos) {
        return bypass.choose(excluded(nowNanos));
    }

    /** Returns the members that are suspected or dead, or must be excluded because of a broken link. */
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

    /**
     * Returns the names of the missing members that have not died in contact. If {@code dead} is true, lists the
     * crashed members; otherwise lists the members that may return.
     */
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
