package org.consort.ring;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.GatedContext;

/**
 * The state of one ring at one member, from the ring's installation until the decision on how it ends. This class
 * connects the parts of the protocol, and dispatches frames to them. A view starts with one ring, and gets a new ring
 * each time a member is bypassed or returns.
 */
final class RingView {

    private static final long BACK_OFF_PER_RANK_NANOS = 50_000_000L;
    private static final long BACK_OFF_NANOS = 100_000_000L;
    private static final long STALL_NANOS = 1_000_000_000L;
    private static final long TICK_NANOS = 20_000_000L;

    private final RingTopology topology;
    private final MemberStatus status;
    private final GatedContext context;
    private final ViewChangeSender sender;
    private final ViewLog log;
    private final DataFrame data;
    private final SuccessorSender successor;
    private final SuccessorHandshake handshake;
    private final Shortcut shortcut;
    private final VoteCollector collector;
    private final ViewChangeAcceptor acceptor;
    private final ViewChangeCoordinator coordinator;
    private final ReadIndex reads;
    private final Shared shared;
    private final StrandedMember stranded;
    private final Backlog backlog;
    private final ResponseMonitor monitor;
    private final BypassPolicy bypass;
    private final CatchUp catchUp;
    private final OverdueMembers overdue;

    /** The bytes that this ring counts toward the backlog limit after it has ended. */
    private long keptBytes;

    private Ballot highestBallot = Ballot.NONE;
    private boolean asked;
    private boolean outdated;
    private boolean isCutOff;
    private long requestDueNanos = Long.MIN_VALUE;
    private long queryDueNanos = Long.MIN_VALUE;
    private long backOffUntilNanos = Long.MIN_VALUE;
    private long tickNanos;
    private long frozenNanos = Long.MAX_VALUE;

    /** The state that all rings of one protocol instance share. */
    record Shared(
            RingSettings settings, MemberStatus status, ReadIndex reads, BacklogLimit limit, GatedContext context) {}

    RingView(RingTopology topology, long nextIndex, Shared shared) {
        this.topology = topology;
        this.shared = shared;
        status = shared.status();
        reads = shared.reads();
        context = shared.context();
        sender = new ViewChangeSender(topology, context);
        log = new ViewLog(topology, nextIndex, shared.limit(), context);
        backlog = log.backlog();
        data = new DataFrame(log);
        successor = new SuccessorSender(log, context);
        handshake = new SuccessorHandshake(successor, topology, context);
        shortcut = new Shortcut(log, sender, context);
        collector = new VoteCollector(topology, context);
        acceptor = new ViewChangeAcceptor(log, sender, status);
        monitor = new ResponseMonitor(log, status, context);
        bypass = new BypassPolicy(topology, shared.settings(), status);
        catchUp = new CatchUp(log, acceptor, monitor, context);
        overdue = new OverdueMembers(log, shared.limit(), monitor, context);
        coordinator = new ViewChangeCoordinator(
                acceptor,
                topology,
                status,
                sender,
                context,
                bypass,
                shared.settings().resilience());
        stranded = new StrandedMember(acceptor, topology, status, context);
    }

    View view() {
        return topology.view();
    }

    RingTopology topology() {
        return topology;
    }

    ViewLog log() {
        return log;
    }

    VoteCollector collector() {
        return collector;
    }

    /**
     * Returns the decision that ends this ring, once it has been made and this member has all the blocks that it needs
     * to apply it.
     */
    Optional<ViewProposal> settled() {
        return acceptor.settled();
    }

    /**
     * Returns true if another member has reported that this member is no longer in the group, because a later view
     * excludes it or because all members are leaving.
     */
    boolean isOutdated() {
        return outdated;
    }

    ViewChangeCoordinator coordinator() {
        return coordinator;
    }

    ViewChangeAcceptor acceptor() {
        return acceptor;
    }

    ViewChangeSender sender() {
        return sender;
    }

    /**
     * Returns true if all members are known to have entered this ring, because a block has passed through all members
     * of the ring, and each bypassed member has sent a probe.
     */
    boolean allEntered() {
        return log.everywhere() > 0 && overdue.allEnteredRing();
    }

    boolean mayBypass() {
        return bypass.isPossible() && !topology.hasBypassed();
    }

    /** Returns true if this member can accept one more block of its own. */
    boolean hasRoom(int windowBytes) {
        if (!topology.hasBypassed()) {
            return log.hasRoom(windowBytes);
        }
        long shareBytes = shared.limit().allowanceBytes() / topology.length();
        return !topology.isSelfBypassed() && log.hasRoom((int) Math.max(0, Math.min(windowBytes, shareBytes)));
    }

    /** Creates the next ring according to the decided proposal. */
    RingView next(ViewProposal settled, MemberId self) {
        boolean keepsView = settled.keeps(view());
        View next = keepsView ? view() : settled.nextView(view(), log.nextIndex());
        RingId id = keepsView ? topology.id().next() : RingId.firstOf(next);
        RingView following = new RingView(
                new RingTopology(next, id, self, shared.settings().resilience(), settled.bypassed()),
                keepsView ? log.nextIndex() : next.index() + 1,
                shared);
        following.log.follow(log);
        following.overdue.follow(overdue, log.everywhere() > 0);
        return following;
    }

    /**
     * Moves the blocks of this ended ring to the heap, so that the ring can be retained until the bypassed members have
     * passed through it.
     */
    void retainForBypassed() {
        keptBytes = log.moveToHeap() + (long) Backlog.ENTRY_BYTES * topology.size();
        shared.limit().changed(keptBytes);
    }

    /** Records that a member needs no more blocks from this ring's backlog. */
    void forget(MemberId member) {
        int rank = view().rankOf(member);
        if (rank >= 0) {
            backlog.forget(rank);
        }
    }

    /** Clears this ring's log, and releases all of its blocks. */
    void close() {
        log.clear();
        shared.limit().changed(-keptBytes);
        keptBytes = 0;
    }

    /**
     * Enters this ring, and resubmits this member's blocks that an earlier ring did not deliver. The
     * {@code BEST_EFFORT} blocks among them were already delivered in that ring on first receipt. Takes over the
     * caller's references to the blocks.
     */
    void enter(List<Block> pending, long nowNanos) {
        tickNanos = nowNanos;
        for (Block block : pending) {
            log.resume(own(block));
            block.slab().release();
        }
        if (topology.hasBypassed() && !topology.isSelfBypassed()) {
            // Record the exclusion of the bypassed members again, because a new view has cleared the record. There is
            // no need to wait until the record is stable, because bypassed members alone can't form a quorum.
            List<MemberId> bypassed = topology.ids(topology.bypassed());
            for (MemberId member : bypassed) {
                status.leftOut(member);
            }
            context.recordExclusion(bypassed);
        }
        handshake.begin(nowNanos);
        if (topology.hasNeighbours()) {
            sender.ready(topology.predecessor(), 0, log);
        }
    }

    void submit(Block block) {
        log.take(topology.self(), own(block));
    }

    void burstEnd(long nowNanos) {
        if (!acceptor.isFrozen()) {
            log.advance(shortcut.stable(), 0);
            shortcut.announce();
            successor.flush();
        }
        if (topology.hasNeighbours() && successor.isReady()) {
            // Forward the answers to votes only when the successor is ready, because a successor that is still in the
            // previous view would drop them.
            collector.flush();
        }
        reads.burstEnd(this, nowNanos);
    }

    void linkUp(MemberId peer, long nowNanos) {
        if (topology.hasNeighbours() && peer.equals(topology.successorId())) {
            handshake.sendHello(nowNanos);
        }
        reads.retransmit();
        acceptor.restartFetch();
        requestDueNanos = Long.MIN_VALUE;
    }

    void linkDown(MemberId peer, long nowNanos) {
        if (topology.hasNeighbours() && peer.equals(topology.successorId())) {
            handshake.interrupted(nowNanos);
        }
        catchUp.linkDown(peer);
    }

    void frame(ReceivedFrame frame, long nowNanos) {
        monitor.onFrame(frame.from(), frame.kind());
        overdue.onFrame(frame.from());
        switch (frame.kind()) {
            case MessageKind.DATA -> data(frame);
            case MessageKind.HELLO -> hello(frame);
            case MessageKind.READY -> ready(frame, nowNanos);
            case MessageKind.VOTE -> vote(frame);
            case MessageKind.REQUEST -> request(frame, nowNanos);
            case MessageKind.FLUSH -> flush(frame, nowNanos);
            case MessageKind.REPORT -> report(frame, nowNanos);
            case MessageKind.PROPOSE -> propose(frame, nowNanos);
            case MessageKind.ACCEPT -> accept(frame, nowNanos);
            case MessageKind.REFUSE -> refuse(frame, nowNanos);
            case MessageKind.INSTALL -> acceptor.decide(readProposal(frame), nowNanos);
            case MessageKind.FETCH -> fetch(view().members().get(frame.from()).id(), frame.in());
            case MessageKind.FILL -> fill(frame, nowNanos);
            case MessageKind.QUERY -> {
                // Nothing to do: both members are in this ring, so there is no decision to report.
            }
            case MessageKind.READ -> reads.onQuery(this, frame);
            case MessageKind.RUNNING -> running(frame);
            case MessageKind.PROBE -> probe(frame, nowNanos);
            case MessageKind.CATCH_UP -> catchUp(frame.from(), frame.in());
            case MessageKind.BACKLOG -> backlog(frame, nowNanos);
            case MessageKind.OUTDATED -> outdated = true;
            default -> throw new MalformedException("unknown frame kind: " + frame.kind());
        }
    }

    /** Responds to a member that is still in this ring, although the ring has ended at the local member. */
    void answerStraggler(MemberId from, int kind, ByteReader in) {
        int rank = view().rankOf(from);
        if (kind == MessageKind.PROBE && rank >= 0) {
            backlog.confirm(rank, Probe.read(in, topology.size()).delivered());
        }
        if (kind == MessageKind.FETCH) {
            fetch(from, in);
        } else if (kind == MessageKind.CATCH_UP && rank >= 0) {
            catchUp(rank, in);
        } else if (Straggler.asks(kind)) {
            Optional<ViewProposal> settled = settled();
            if (settled.isPresent()) {
                sender.install(from, settled.get());
            }
        }
    }

    /** Records that a frame has arrived from a member that is still in an earlier ring. */
    void onStragglerFrame(MemberId member) {
        int rank = view().rankOf(member);
        if (rank >= 0) {
            overdue.onFrame(rank);
        }
    }

    /** Asks a member that is already in a later ring for the decision that ended this ring. */
    void fellBehind(MemberId ahead, long nowNanos) {
        if (nowNanos >= queryDueNanos) {
            queryDueNanos = nowNanos + TICK_NANOS;
            sender.query(ahead);
        }
    }

    /** Runs all timers that are due, and starts or advances a view change if one is needed. */
    void drive(long nowNanos) {
        tickNanos = nowNanos + TICK_NANOS;
        if (!acceptor.isFrozen()) {
            handshake.tick(nowNanos);
        }
        collector.tick(nowNanos);
        if (monitor.isDue(nowNanos) && monitor.tick(needForProbes(nowNanos), coordinator.isActive(), nowNanos)) {
            periodEnded(nowNanos);
        }
        coordinator.yieldTo(acceptor.promised());
        acceptor.proceedIfWaiting(nowNanos);
        if (isCutOff && coordinator.candidate() >= 0) {
            isCutOff = false;
            context.stalled("");
        }
        if (stranded.isGivenUp(nowNanos)) {
            coordinator.begin(highestBallot, nowNanos);
        } else if (coordinator.isActive()) {
            coordinator.step(nowNanos);
        } else if (wantsChange(nowNanos)) {
            participate(nowNanos);
        }
    }

    long nextDeadlineNanos() {
        boolean restless = acceptor.isFrozen()
                || coordinator.isActive()
                || !successor.isReady()
                || collector.isWaiting()
                || reads.hasPendingQuery()
                || status.hasComplaints()
                || wantsChange(tickNanos);
        return Math.min(restless ? tickNanos : Long.MAX_VALUE, monitor.nextDeadlineNanos());
    }

    MemberId leader() {
        return topology.id(topology.sequencer());
    }

    Statistics statistics() {
        Statistics.Builder all = Statistics.builder();
        all.put("ring.leader", leader().toString());
        all.put("ring.bypassed", topology.size() - topology.length());
        all.put("ring.bypassed.self", topology.isSelfBypassed());
        all.put("ring.resent.blocks", successor.resentBlocks());
        all.put("ring.rank", topology.self());
        all.put("ring.stable", log.stable());
        all.put("ring.everywhere", log.everywhere());
        all.put("ring.window.used.bytes", log.ownBytes());
        all.put("ring.changing", acceptor.isFrozen());
        all.put("ring.successor.ready", successor.isReady());
        return all.build();
    }

    private Block own(Block block) {
        int ordinal = topology.ordinal(topology.self());
        return block.origin() == ordinal
                ? block
                : new Block(ordinal, block.level(), block.entries(), block.slab(), block.offset(), block.length());
    }

    private boolean wantsChange(long nowNanos) {
        return asked || acceptor.isFrozen() || bypass.wantsChange() || status.wantsChange(topology, nowNanos);
    }

    private ResponseMonitor.Need needForProbes(long nowNanos) {
        if (topology.hasBypassed() || status.hasLeftOut() && !acceptor.isFrozen()) {
            return ResponseMonitor.Need.ALWAYS;
        }
        boolean waits = bypass.isPossible() && (log.isWaiting() || wantsChange(nowNanos));
        return waits ? ResponseMonitor.Need.IF_STUCK : ResponseMonitor.Need.NONE;
    }

    private void periodEnded(long nowNanos) {
        bypass.update(monitor, backlog, nowNanos);
        if (topology.isSelfBypassed()) {
            catchUp.tick(nowNanos);
        } else if (topology.hasBypassed()) {
            shared.limit().tick(nowNanos);
            overdue.tick(bypass);
        }
    }

    private void probe(ReceivedFrame frame, long nowNanos) {
        Probe probe = Probe.read(frame.in(), topology.size());
        int rank = frame.from();
        monitor.probed(rank, probe, nowNanos);
        if (topology.isBypassed(rank)) {
            overdue.enteredRing(rank);
            backlog.confirm(rank, probe.delivered());
            // Update the bypass decision now, because the probe has just reported exactly how far the member lags.
            bypass.update(monitor, backlog, nowNanos);
        } else if (!acceptor.isFrozen() && status.includes(topology.id(rank))) {
            // The exclusion is not withdrawn while this member is frozen, because it may have just agreed to leave the
            // other member out again.
            context.includes(topology.id(rank));
        }
    }

    private void catchUp(int from, ByteReader in) {
        long first = in.getCounter();
        in.atEnd();
        in.check(topology.isBypassed(from), "a member of the ring asks for the backlog");
        // A frozen member receives no watermarks, but it can still deliver the blocks before a proposal's cut, because
        // they are all stable.
        log.deliverStable(acceptor.stableBeforeCut());
        if (backlog.has(first)) {
            sender.backlog(from, backlog, first, log.everywhere());
        }
    }

    private void backlog(ReceivedFrame frame, long nowNanos) {
        frame.in().check(topology.isSelfBypassed(), "a backlog was sent to a member of the ring");
        long before = log.numbers().known();
        data.applyBacklog(frame.in());
        catchUp.onResponse(frame.from(), log.numbers().known() > before, nowNanos);
    }

    private void participate(long nowNanos) {
        int candidate = coordinator.candidate();
        if (candidate < 0) {
            isCutOff = true;
            coordinator.stallWithoutRing(nowNanos);
        } else if (candidate != topology.self()) {
            if (nowNanos >= requestDueNanos) {
                requestDueNanos = nowNanos + topology.retransmitNanos();
                sender.request(candidate, acceptor.promised(), status, nowNanos);
            }
            reportStall(candidate, nowNanos);
        } else if (nowNanos >= backOffUntilNanos || coordinator.isAbandoned(acceptor.promised())) {
            coordinator.begin(highestBallot, nowNanos);
        }
    }

    private void reportStall(int candidate, long nowNanos) {
        // A stranded member, which knows the decision but lacks some of its blocks, reports its own reason for the
        // stall.
        if (!acceptor.isFrozen() || acceptor.isStranded()) {
            return;
        }
        frozenNanos = Math.min(frozenNanos, nowNanos);
        if (nowNanos - frozenNanos > STALL_NANOS) {
            context.stalled("view " + view().number() + " can't be ended yet; waiting for "
                    + topology.id(candidate).name() + " to form the next one");
        }
    }

    private void data(ReceivedFrame frame) {
        if (acceptor.isFrozen()) {
            return;
        }
        if (frame.from() == topology.predecessor()) {
            if (!data.apply(frame.in())) {
                sender.ready(topology.predecessor(), SuccessorSender.LOST, log);
            }
        } else if (frame.from() == topology.sequencer() && topology.hasNeighbours()) {
            shortcut.onNumber(data.applyNumber(frame.in()));
        }
    }

    private void running(ReceivedFrame frame) {
        long round = frame.in().getCounter();
        long covered = frame.in().getCounter();
        frame.in().atEnd();
        if (round == Shortcut.ROUND) {
            shortcut.onConfirmation(frame.from(), covered);
        } else {
            reads.running(this, frame.from(), round, covered);
        }
    }

    private void hello(ReceivedFrame frame) {
        int session = frame.in().getInt();
        frame.in().check(session > 0, "a session out of range");
        if (frame.from() == topology.predecessor()) {
            sender.ready(frame.from(), session, log);
        }
    }

    private void ready(ReceivedFrame frame, long nowNanos) {
        int session = frame.in().getInt();
        long number = frame.in().getCounter();
        long[] held = RankVector.read(frame.in(), topology.size());
        frame.in().atEnd();
        if (frame.from() != topology.successor()) {
            return;
        }
        if (session == SuccessorSender.LOST) {
            successor.hello();
        } else if (successor.awaits(session)) {
            frame.in().check(log.canServe(number, held), "the successor lacks blocks that it had before");
            handshake.answered(number, held, nowNanos);
            collector.retransmit();
        }
    }

    private void vote(ReceivedFrame frame) {
        if (frame.from() == topology.predecessor()) {
            collector.take(frame.in());
        }
    }

    private void request(ReceivedFrame frame, long nowNanos) {
        Ballot theirs = frame.ballot();
        CoordinatorRequest request = CoordinatorRequest.read(frame.in(), view());
        highestBallot = theirs.compareTo(highestBallot) > 0 ? theirs : highestBallot;
        asked |= !theirs.isNone();
        request.applyTo(status, view(), nowNanos);
        for (MemberStatus.Pair pair : request.complaints()) {
            if (view().rankOf(pair.reporter()) == frame.from() && topology.isBypassed(view().rankOf(pair.target()))) {
                // Suspect the bypassed member immediately. It is clear which of the two members must be excluded, and
                // the sender's clients are blocked if the sender's backlog is full.
                context.complain(
                        pair.target(),
                        "the ring bypasses it, and " + pair.reporter().name() + " suspects it");
            }
        }
    }

    private void flush(ReceivedFrame frame, long nowNanos) {
        Ballot ballot = frame.ballot();
        if (ballot.compareTo(acceptor.promised()) > 0) {
            backOff(nowNanos);
        }
        acceptor.flush(frame.from(), ballot);
    }

    private void report(ReceivedFrame frame, long nowNanos) {
        Ballot ballot = frame.ballot();
        BitSet suspected = RankVector.readRanks(frame.in(), topology.size());
        FlushReport report = FlushReport.read(frame.in(), topology.size());
        for (int rank = suspected.nextSetBit(0); rank >= 0; rank = suspected.nextSetBit(rank + 1)) {
            status.complain(new MemberStatus.Pair(topology.id(frame.from()), topology.id(rank)), nowNanos);
        }
        coordinator.report(frame.from(), ballot, report, nowNanos);
    }

    private void propose(ReceivedFrame frame, long nowNanos) {
        Ballot ballot = frame.ballot();
        BitSet unawaited = RankVector.readRanks(frame.in(), topology.size());
        acceptor.propose(
                frame.from(), ballot, new ViewChangeAcceptor.AcceptRequest(readProposal(frame), unawaited), nowNanos);
    }

    private void accept(ReceivedFrame frame, long nowNanos) {
        Ballot ballot = frame.ballot();
        coordinator.accept(frame.from(), ballot, nowNanos);
    }

    private void refuse(ReceivedFrame frame, long nowNanos) {
        Ballot theirs = frame.ballot();
        highestBallot = theirs.compareTo(highestBallot) > 0 ? theirs : highestBallot;
        if (coordinator.isActive()) {
            coordinator.yieldTo(theirs);
            backOff(nowNanos);
        }
    }

    private ViewProposal readProposal(ReceivedFrame frame) {
        ViewProposal proposal = ViewProposal.read(frame.in(), topology.size());
        frame.in().atEnd();
        frame.in().check(!proposal.contains(topology.id(topology.self())) || log.fits(proposal), "an inconsistent cut");
        return proposal;
    }

    private void fetch(MemberId from, ByteReader in) {
        MissingBlocks missing = MissingBlocks.read(in, topology.size());
        in.atEnd();
        sender.fill(from, log.origin(missing.origin()), missing);
    }

    private void fill(ReceivedFrame frame, long nowNanos) {
        if (acceptor.isFrozen()) {
            data.applyFill(frame.in());
            acceptor.proceedIfWaiting(nowNanos);
        }
    }

    /** Backs off for a while, so that another coordinator can finish. Older members try again sooner. */
    private void backOff(long nowNanos) {
        backOffUntilNanos = nowNanos + BACK_OFF_NANOS + topology.self() * BACK_OFF_PER_RANK_NANOS;
    }
}
