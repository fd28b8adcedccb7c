package org.consort.ring;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.ProtocolContext;

/** One view of the ring at one member, from its installation to the decision on how it ends. */
final class RingView {

    private static final long SAY_AGAIN_NANOS = 50_000_000L;
    private static final long BACK_OFF_NANOS = 100_000_000L;
    private static final long STALL_NANOS = 1_000_000_000L;
    private static final long TICK_NANOS = 20_000_000L;

    private final RingTopology topology;
    private final MemberStatus status;
    private final ProtocolContext context;
    private final ViewChangeSender sender;
    private final ViewLog log;
    private final DataFrame data;
    private final SuccessorSender successor;
    private final SuccessorHandshake handshake;
    private final VoteCollector collector;
    private final ViewChangeAcceptor acceptor;
    private final ViewChangeCoordinator coordinator;
    private final ReadIndex reads;
    private final Shared shared;
    private final StrandedMember stranded;
    private Ballot seen = Ballot.NONE;
    private boolean asked;
    private boolean outdated;
    private long requestDueNanos = Long.MIN_VALUE;
    private long queryDueNanos = Long.MIN_VALUE;
    private long standBackUntilNanos = Long.MIN_VALUE;
    private long tickNanos;
    private long frozenNanos = Long.MAX_VALUE;

    /** What all views of one protocol instance share. */
    record Shared(RingSettings settings, MemberStatus status, ReadIndex reads, ProtocolContext context) {}

    RingView(RingTopology topology, long nextIndex, Shared shared) {
        this.topology = topology;
        this.shared = shared;
        status = shared.status();
        reads = shared.reads();
        context = shared.context();
        sender = new ViewChangeSender(topology, context);
        log = new ViewLog(topology, nextIndex, context);
        data = new DataFrame(log);
        successor = new SuccessorSender(log, context, MessageKind.of(topology.view()));
        handshake = new SuccessorHandshake(successor, topology, context);
        collector = new VoteCollector(topology, context);
        acceptor = new ViewChangeAcceptor(log, sender, status);
        coordinator = new ViewChangeCoordinator(
                acceptor, topology, status, sender, context, shared.settings().resilience());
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

    /** How this view ends, once that is decided and this member can carry it out. */
    Optional<ViewProposal> settled() {
        return acceptor.settled();
    }

    /** True if a member has said that the group is more than one view ahead. */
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

    /** True if all members are known to have entered this view: they have all covered a number. */
    boolean everybodyEntered() {
        return log.everywhere() > 0;
    }

    /** Creates the next view, as decided. */
    RingView next(ViewProposal settled, MemberId self) {
        View next = settled.nextView(view(), log.nextIndex());
        return new RingView(RingTopology.of(next, self, shared.settings().resilience()), next.index() + 1, shared);
    }

    /**
     * Enters the view with blocks that an earlier one left undelivered. Those with level {@code BEST_EFFORT} were
     * delivered there on first receipt. Takes over the caller's references to the blocks.
     */
    void enter(List<Block> pending, long nowNanos) {
        tickNanos = nowNanos;
        for (Block block : pending) {
            log.resume(own(block));
            block.slab().release();
        }
        handshake.begin(nowNanos);
        if (!topology.isAlone()) {
            sender.ready(topology.predecessor(), 0, log);
        }
    }

    void submit(Block block) {
        log.take(topology.self(), own(block));
    }

    void burstEnd(long nowNanos) {
        if (!acceptor.isFrozen()) {
            log.advance(0, 0);
            successor.flush();
        }
        if (!topology.isAlone() && successor.isReady()) {
            // A successor that is still in the previous view would drop them.
            collector.flush();
        }
        reads.burstEnd(this, nowNanos);
    }

    void linkUp(MemberId peer, long nowNanos) {
        if (!topology.isAlone() && peer.equals(topology.successorId())) {
            handshake.greet(nowNanos);
        }
        reads.sayAgain();
        requestDueNanos = Long.MIN_VALUE;
    }

    void linkDown(MemberId peer, long nowNanos) {
        if (!topology.isAlone() && peer.equals(topology.successorId())) {
            handshake.interrupted(nowNanos);
        }
    }

    void frame(ReceivedFrame frame, long nowNanos) {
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
                // both are in this view: nobody is ahead
            }
            case MessageKind.READ -> reads.asked(this, frame);
            case MessageKind.RUNNING -> reads.running(this, frame);
            case MessageKind.OUTDATED -> outdated = true;
            default -> throw new MalformedException("unknown frame kind: " + frame.kind());
        }
    }

    /** Answers a member that is still in this view, which ended here. */
    void answerStraggler(MemberId from, int kind, ByteReader in) {
        if (kind == MessageKind.FETCH) {
            fetch(from, in);
        } else if (Straggler.asks(kind)) {
            Optional<ViewProposal> settled = settled();
            if (settled.isPresent()) {
                sender.install(from, settled.get());
            }
        }
    }

    /** Another member is ahead. Asks it how the current view ended. */
    void fellBehind(MemberId ahead, long nowNanos) {
        if (nowNanos >= queryDueNanos) {
            queryDueNanos = nowNanos + TICK_NANOS;
            sender.query(ahead);
        }
    }

    /** Does everything that is due. */
    void drive(long nowNanos) {
        tickNanos = nowNanos + TICK_NANOS;
        if (!acceptor.isFrozen()) {
            handshake.tick(nowNanos);
        }
        collector.tick(nowNanos);
        coordinator.yieldTo(acceptor.promised());
        acceptor.proceedIfWaiting(nowNanos);
        if (stranded.isGivenUp(nowNanos)) {
            coordinator.begin(seen, nowNanos);
        } else if (coordinator.isActive()) {
            coordinator.step(nowNanos);
        } else if (wantsChange(nowNanos)) {
            takePart(nowNanos);
        }
    }

    long nextDeadlineNanos() {
        boolean restless = acceptor.isFrozen()
                || coordinator.isActive()
                || !successor.isReady()
                || collector.isWaiting()
                || reads.isAsking()
                || status.hasComplaints()
                || wantsChange(tickNanos);
        return restless ? tickNanos : Long.MAX_VALUE;
    }

    Map<String, String> statistics() {
        Map<String, String> all = new TreeMap<>();
        all.put("ring.leader", view().oldest().id().toString());
        all.put("ring.resent.blocks", String.valueOf(successor.resentBlocks()));
        all.put("ring.rank", String.valueOf(topology.self()));
        all.put("ring.stable", String.valueOf(log.stable()));
        all.put("ring.everywhere", String.valueOf(log.everywhere()));
        all.put("ring.window.used.bytes", String.valueOf(log.ownBytes()));
        all.put("ring.changing", String.valueOf(acceptor.isFrozen()));
        all.put("ring.successor.ready", String.valueOf(successor.isReady()));
        return all;
    }

    private Block own(Block block) {
        int ordinal = topology.ordinal(topology.self());
        return block.origin() == ordinal
                ? block
                : new Block(ordinal, block.level(), block.entries(), block.slab(), block.offset(), block.length());
    }

    private boolean wantsChange(long nowNanos) {
        return asked || acceptor.isFrozen() || status.wantsChange(view(), nowNanos);
    }

    private void takePart(long nowNanos) {
        int candidate = status.oldestLeft(view(), topology.self());
        if (candidate != topology.self()) {
            if (nowNanos >= requestDueNanos) {
                requestDueNanos = nowNanos + SAY_AGAIN_NANOS;
                sender.request(candidate, acceptor.promised(), status, nowNanos);
            }
            reportStall(candidate, nowNanos);
        } else if (nowNanos >= standBackUntilNanos
                || status.isGone(view(), acceptor.promised().coordinator())) {
            coordinator.begin(seen, nowNanos);
        }
    }

    private void reportStall(int candidate, long nowNanos) {
        if (!acceptor.isFrozen()) {
            return;
        }
        frozenNanos = Math.min(frozenNanos, nowNanos);
        if (nowNanos - frozenNanos > STALL_NANOS) {
            context.stalled("view " + view().number() + " can't be ended yet; waiting for "
                    + topology.id(candidate).name() + " to form the next one");
        }
    }

    private void data(ReceivedFrame frame) {
        if (acceptor.isFrozen() || frame.from() != topology.predecessor()) {
            return;
        }
        if (!data.take(frame.in())) {
            sender.ready(topology.predecessor(), SuccessorSender.LOST, log);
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
            collector.sendAgain();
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
        seen = theirs.compareTo(seen) > 0 ? theirs : seen;
        asked |= !theirs.isNone();
        request.tell(status, view(), nowNanos);
    }

    private void flush(ReceivedFrame frame, long nowNanos) {
        Ballot ballot = frame.ballot();
        if (ballot.compareTo(acceptor.promised()) > 0) {
            standBack(nowNanos);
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
        acceptor.propose(frame.from(), ballot, new ViewChangeAcceptor.Asked(readProposal(frame), unawaited), nowNanos);
    }

    private void accept(ReceivedFrame frame, long nowNanos) {
        Ballot ballot = frame.ballot();
        coordinator.accept(frame.from(), ballot, nowNanos);
    }

    private void refuse(ReceivedFrame frame, long nowNanos) {
        Ballot theirs = frame.ballot();
        seen = theirs.compareTo(seen) > 0 ? theirs : seen;
        if (coordinator.isActive()) {
            coordinator.yieldTo(theirs);
            standBack(nowNanos);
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
            data.takeFill(frame.in());
            acceptor.proceedIfWaiting(nowNanos);
        }
    }

    /** Backs off for a while, so that another coordinator can finish. Older members try again sooner. */
    private void standBack(long nowNanos) {
        standBackUntilNanos = nowNanos + BACK_OFF_NANOS + topology.self() * SAY_AGAIN_NANOS;
    }
}
