package org.consort.ring;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.SendWindow;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.protocol.VotingProtocol;
import org.jspecify.annotations.Nullable;

/**
 * The ring protocol, which establishes a total order of blocks by passing them from each member to its successor. Each
 * block travels once around the ring, and the oldest member (the sequencer) assigns it a number in the total order. The
 * numbers also travel around the ring, which shows when all members have a block.
 *
 * <p>The protocol runs as a sequence of {@link RingView}s, with at least one for each view. A ring bypasses members
 * that do not respond. See {@code docs/internals/ring.md}.
 */
final class RingProtocol implements VotingProtocol {

    private static final String LEFT_OUT = "the other members continued without this member";

    private static final long SLOWEST_BYTES_PER_SECOND = 1_000_000;

    private final RingSettings settings;
    private final MemberId self;
    private final GatedContext context;
    private final MemberStatus status = new MemberStatus();
    private final ReadIndex reads;
    private final BacklogLimit backlogLimit;
    private final SendWindow window;
    private final PastRings past = new PastRings();
    private @Nullable RingView ring;
    private long bypasses;
    private @Nullable LeavingMember leaving;

    RingProtocol(RingSettings settings, MemberId self, ProtocolContext context) {
        this.settings = settings;
        this.self = self;
        this.window = new SendWindow(
                settings.windowBytes(), context, () -> current().topology().view());
        this.context = new GatedContext(context, window::delivered);
        this.reads = new ReadIndex(this.context);
        this.backlogLimit = new BacklogLimit(settings, context::logBudgetBytes);
    }

    @Override
    public void start(EpochStart epochStart, long nowNanos) {
        RingTopology topology = RingTopology.of(epochStart.view(), self, settings.resilience());
        RingView first = new RingView(
                topology, epochStart.nextIndex(), new RingView.Shared(settings, status, reads, backlogLimit, context));
        ring = first;
        status.enter(epochStart.view());
        epochStart.pending().forEach(block -> block.slab().retain());
        first.enter(epochStart.pending(), nowNanos);
    }

    @Override
    public boolean canSubmit() {
        return isRunning()
                && leaving == null
                && !context.isShut()
                && current()
                        .hasRoom(isTooSlow() ? Math.min(settings.windowBytes(), Block.LIMIT_BYTES) : window.bytes());
    }

    @Override
    public int blockBytes() {
        return isTooSlow() ? Block.LIMIT_BYTES : window.blockBytes();
    }

    /**
     * Returns true if the ring is so slow that this member should send blocks of the maximum size. A member on a very
     * slow link would otherwise limit the throughput of the whole group. A maximum-size block makes that member miss
     * its response timeout, so that the ring bypasses it.
     */
    private boolean isTooSlow() {
        return window.isSlowerThan(
                        SLOWEST_BYTES_PER_SECOND, current().topology().length())
                && current().mayBypass();
    }

    @Override
    public void submit(Block block) {
        window.submitted(block);
        current().submit(block);
    }

    @Override
    public void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        ByteReader in = new ByteReader(slab, offset, length);
        int kind = in.getByte();
        RingId of = RingId.read(in);
        RingView now = current();
        boolean isCurrent = of.isSame(now.topology().id());
        if (context.isOut()) {
            // Keep answering members that are still in this ring. The last delivered entry may have moved this member
            // into the next epoch, in which case it is still running, and other members may be waiting for its
            // response.
            if (isCurrent && now.view().contains(from)) {
                now.answerStraggler(from, kind, in);
            }
        } else if (leaving != null) {
            if (kind == MessageKind.INSTALL
                    || kind == MessageKind.OUTDATED
                    || of.view() > now.view().number()) {
                leaving.acknowledgedBy(from);
            } else if (isCurrent && now.view().contains(from)) {
                now.answerStraggler(from, kind, in);
            }
            advance(nowNanos);
        } else if (isCurrent) {
            int rank = now.view().rankOf(from);
            if (rank >= 0 && rank != now.topology().self()) {
                now.frame(new ReceivedFrame(kind, rank, in), nowNanos);
                if (kind == MessageKind.PROBE) {
                    past.passed(from);
                }
                advance(nowNanos);
            }
        } else if (past.answer(of, from, kind, in)) {
            now.onStragglerFrame(from);
        } else {
            ofAnotherView(from, kind, of, nowNanos);
        }
    }

    @Override
    public void linkUp(MemberId peer, long nowNanos) {
        if (!context.isOut()) {
            current().linkUp(peer, nowNanos);
            advance(nowNanos);
        }
    }

    @Override
    public void linkDown(MemberId peer, long nowNanos) {
        if (!context.isOut()) {
            current().linkDown(peer, nowNanos);
        }
    }

    @Override
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        status.suspect(peer, suspected);
        advance(nowNanos);
    }

    @Override
    public void crashed(MemberId peer, long nowNanos) {
        status.crashed(peer);
        advance(nowNanos);
    }

    @Override
    public void diedInContact(MemberId peer, long nowNanos) {
        status.diedInContact(peer);
        advance(nowNanos);
    }

    @Override
    public void admit(Member joiner, long nowNanos) {
        status.joins(joiner, nowNanos);
        status.dropKnown(current().view());
        advance(nowNanos);
    }

    @Override
    public void leave(long nowNanos) {
        status.leaves(self);
        if (isRunning() && leaving == null && current().view().size() == 1) {
            leaveAsLast();
        } else {
            advance(nowNanos);
        }
    }

    @Override
    public boolean vote(long voteId, ByteBuffer answer) {
        if (current().topology().isSelfBypassed()) {
            return false;
        }
        current().collector().answer(voteId, answer);
        return true;
    }

    @Override
    public boolean readIndex(long token, long nowNanos) {
        return isRunning() && leaving == null && !context.isShut() && reads.request(token);
    }

    @Override
    public void onDeadline(long nowNanos) {
        advance(nowNanos);
    }

    @Override
    public long nextDeadlineNanos() {
        if (!isRunning()) {
            return Long.MAX_VALUE;
        }
        return leaving == null ? current().nextDeadlineNanos() : leaving.nextDeadlineNanos();
    }

    @Override
    public void flush(long nowNanos) {
        if (!context.isOut()) {
            advance(nowNanos);
        }
        if (isRunning() && leaving == null) {
            current().burstEnd(nowNanos);
            window.update(current().log().ownBytes(), current().topology().laps(), nowNanos);
        }
    }

    @Override
    public List<Block> stop() {
        context.shut();
        return current().log().ownUndelivered();
    }

    @Override
    public UndeliveredTail salvage() {
        return current().acceptor().salvage();
    }

    @Override
    public void close() {
        context.end();
        if (ring != null) {
            ring.close();
        }
        past.clear();
    }

    @Override
    public Optional<MemberId> leader(View view) {
        return Optional.ofNullable(ring).map(RingView::leader);
    }

    @Override
    public Statistics statistics() {
        if (ring == null) {
            return Statistics.NONE;
        }
        Statistics.Builder all = Statistics.builder().putAll(ring.statistics());
        all.put("ring.bypasses", bypasses);
        all.put("ring.backlog.bytes", backlogLimit.bytes());
        all.put("ring.window.bytes", window.bytes());
        return all.build();
    }

    /** Advances a view change, and enters the next ring once it is decided. Called after every event. */
    private void advance(long nowNanos) {
        while (isRunning()) {
            RingView now = current();
            if (leaving != null) {
                if (leaving.isOver(nowNanos)) {
                    exclude(status.isLeaving(self) ? "this member left" : LEFT_OUT);
                }
                return;
            }
            if (now.isOutdated()) {
                exclude(LEFT_OUT);
                return;
            }
            now.drive(nowNanos);
            if (now.coordinator().lastLeaves()) {
                leaveAsLast();
                return;
            }
            if (now.settled().isEmpty()) {
                if (!past.isEmpty() && now.allEntered()) {
                    past.clear();
                }
                return;
            }
            next(now, now.settled().orElseThrow(), nowNanos);
        }
    }

    private void next(RingView last, ViewProposal settled, long nowNanos) {
        if (!settled.contains(self)) {
            if (last.log().holds(settled)) {
                last.log().finish(settled);
            }
            sendGoodbye(last, settled, nowNanos);
            return;
        }
        last.log().finish(settled);
        RingView next = last.next(settled, self);
        List<Block> pending = last.log().ownUndelivered();
        past.add(last, next.topology());
        ring = next;
        reads.enter();
        boolean keepsView = settled.keeps(last.view());
        if (!keepsView) {
            confirmToRemoved(last, settled);
            status.enter(next.view());
            context.install(next.view());
        }
        List<MemberId> bypassed = next.topology().ids(settled.bypassed());
        List<MemberId> before = last.topology().ids(last.topology().bypassed());
        bypasses += before.containsAll(bypassed) ? 0 : 1;
        if (keepsView || !bypassed.equals(before)) {
            context.bypassed(bypassed);
        }
        context.stalled("");
        next.enter(pending, nowNanos);
    }

    /**
     * Confirms a decision to the members that it removes, without waiting for their queries, because this member may
     * have left too before the queries arrive. The decision is sent first, in case they don't have it yet.
     */
    private void confirmToRemoved(RingView last, ViewProposal settled) {
        for (Member member : last.view().members()) {
            if (!settled.contains(member.id()) && !status.isGone(member.id())) {
                last.sender().install(member.id(), settled);
                last.sender().dismiss(member.id());
            }
        }
    }

    /**
     * Leaves the group after a decision that does not include this member. If the other members may be able to learn
     * the decision only from this member, it first makes sure that they have received the decision.
     */
    private void sendGoodbye(RingView last, ViewProposal settled, long nowNanos) {
        if (status.isLeaving(self)) {
            leaving = new LeavingMember(last, settled, status, nowNanos);
        } else if (last.coordinator().hasSettled()) {
            // Report a stall, so that this member no longer acts on behalf of the group. It must not admit joiners, or
            // make the members of another timeline yield to its own timeline.
            context.stalled(LEFT_OUT);
            leaving = new LeavingMember(last, settled, status, nowNanos);
        } else {
            exclude(LEFT_OUT);
        }
    }

    private void ofAnotherView(MemberId from, int kind, RingId of, long nowNanos) {
        RingView now = current();
        if (of.isAfter(now.topology().id()) && now.view().contains(from)) {
            now.fellBehind(from, nowNanos);
        } else if (of.timeline() == now.view().timeline()
                && of.view() < now.view().number()
                && !now.view().contains(from)
                && Straggler.asks(kind)) {
            context.send(from, of.begin(context.newFrame(), MessageKind.OUTDATED));
        }
    }

    /**
     * Leaves the group when no member continues. First notifies the members that are leaving too, because they are
     * waiting for a message that only this member can send.
     */
    private void leaveAsLast() {
        RingView now = current();
        for (Member member : now.view().members()) {
            if (!member.id().equals(self) && status.isLeaving(member.id()) && !status.isCrashed(member.id())) {
                now.sender().dismiss(member.id());
            }
        }
        exclude("this member left as the last member");
    }

    private void exclude(String why) {
        context.excluded(why);
    }

    private boolean isRunning() {
        return ring != null && !context.isOut();
    }

    private RingView current() {
        if (ring == null) {
            throw new IllegalStateException("the protocol instance was not started");
        }
        return ring;
    }
}
