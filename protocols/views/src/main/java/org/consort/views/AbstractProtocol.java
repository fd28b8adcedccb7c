package org.consort.views;

import java.util.List;
import java.util.function.Predicate;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.transport.Channel.Offer;

/**
 * A base class for custom protocols, whose subclasses only have to order the blocks within one view. This class handles
 * view changes, flow control, slabs, log indexes, the retransmission timer and the end of the epoch.
 *
 * <p>The subclass takes this member's blocks from {@link #sendOwnBlocks}, and replicates them to the {@link #log} of
 * every member. It must guarantee that:
 *
 * <ul>
 *   <li>each block number refers to the same block in all logs;
 *   <li>each origin's blocks are numbered once, in the order of their {@link BlockCopy#originSequence};
 *   <li>a block is {@linkplain ViewLog#markStable marked stable} only when every member of the view holds it.
 * </ul>
 *
 * <p>During a view change, {@link #receive}, {@link #sendPending} and {@link #timerExpired} are not called, and no
 * other method may change the log. The members that continue deliver the longest of their logs. The next view starts
 * with empty logs, and with the blocks that were not delivered.
 *
 * <p>The view changes when any member suspects another member, so the subclass may use the links between all members.
 * If one member decides the order, override {@link #leader} to return that member, and add the member to the
 * {@link #statistics} as {@code TYPE.leader}.
 *
 * <p>All methods run on the group's thread, and must be deterministic, as {@link Protocol} describes. Nothing is stored
 * on disk, so such a protocol can't run a durable group.
 */
public abstract class AbstractProtocol implements Protocol {

    private static final long RESEND_NANOS = 100_000_000;
    private static final int RESENDS_PER_COMPLAINT = 15;

    private final String type;
    private final MemberId self;
    private final GatedContext context;
    private final long windowBytes;
    private final ViewAgreement views;
    private final ViewLog log;
    private final OwnBlocks own = new OwnBlocks();
    private long nextIndex;
    private long stableAtLastProgress;
    private int resends;
    private long resendAtNanos = Long.MAX_VALUE;
    private long timerAtNanos = Long.MAX_VALUE;
    /** The time that the host passed with its current call into this protocol. */
    private long callNanos;

    /**
     * Creates a protocol that has not started.
     *
     * @param type the factory's type, with which the names of the statistics begin
     * @param windowBytes the send window; no more blocks are accepted while this member's undelivered blocks total at
     *     least this many bytes
     * @throws IllegalArgumentException if the window is not positive
     */
    // Passing 'this' is safe, because neither the agreement nor the log calls back before start().
    @SuppressWarnings("this-escape")
    protected AbstractProtocol(String type, MemberId self, ProtocolContext context, long windowBytes) {
        if (windowBytes < 1) {
            throw new IllegalArgumentException("the window must be at least 1 byte, not " + windowBytes);
        }
        this.type = type;
        this.self = self;
        this.context = new GatedContext(context);
        this.windowBytes = windowBytes;
        this.views = new ViewAgreement(self, this.context, new LogOrdering());
        this.log = new ViewLog(this.context, this::deliverBlock);
    }

    // Methods that a subclass implements.

    /**
     * Resets all state that belongs to the previous view. Called at the start of each {@link #view}, including the
     * first.
     */
    protected abstract void beginView();

    /**
     * Handles a frame that another member has sent in the current view. Decode the whole frame before you act on it.
     *
     * @param in the bytes that the sender has appended to {@link #newFrame}; valid only during this call
     * @throws org.consort.spi.MalformedException if the frame is invalid; the protocol's state must then be unchanged
     */
    protected abstract void receive(MemberId from, ByteReader in);

    /**
     * Sends as much as the links accept. Called after each burst of other calls, and when a full link has room again.
     */
    protected abstract void sendPending();

    /**
     * Arranges for {@link #sendPending} to retransmit everything that this peer may have missed. Called when the link
     * to the peer is new, and every 100 ms while blocks are waiting and none becomes stable. The periodic call is
     * needed because a member that has not entered the view yet drops that view's frames.
     */
    protected abstract void resendTo(MemberId peer);

    /**
     * Returns true if a block is waiting for this peer's acknowledgement. After 1.5 s without progress, the protocol
     * {@linkplain ProtocolContext#complain complains} about such peers.
     */
    protected abstract boolean isWaitingFor(MemberId peer);

    /**
     * Called once when the delay of {@link #setTimer} has passed. {@link #sendPending} follows. The default
     * implementation does nothing.
     */
    protected void timerExpired() {}

    // Methods that a subclass calls.

    /** This member. */
    protected final MemberId self() {
        return self;
    }

    /** The current view. Not available in the constructor. */
    protected final View view() {
        return views.view();
    }

    /** The other members of the current view, oldest first. */
    protected final List<MemberId> peers() {
        return view().members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(self))
                .toList();
    }

    /**
     * Returns a member's ordinal, which is the {@link BlockCopy#origin} of its blocks. The member must be in the
     * current view.
     */
    protected final int ordinalOf(MemberId member) {
        return view().members().get(view().rankOf(member)).ordinal();
    }

    /** The ordered blocks of the current view. */
    protected final ViewLog log() {
        return log;
    }

    /** Returns a frame to fill and {@link #send}. It is reused, so send it before you ask for the next one. */
    protected final Frame newFrame() {
        return views.newFrame();
    }

    /**
     * Sends a frame from {@link #newFrame} to a peer, without blocking. Frames arrive in order, but may be lost.
     *
     * @return false if the link is full or down; try again in the next {@link #sendPending}
     */
    protected final boolean send(MemberId to, Frame frame) {
        return context.send(to, frame) == Offer.ACCEPTED;
    }

    /**
     * Passes this member's unsent blocks to the sender, oldest first, until it returns false. The next call begins with
     * the refused block. The sender must not mark blocks stable.
     */
    protected final void sendOwnBlocks(Predicate<BlockCopy> sender) {
        own.send(sender);
    }

    /** Returns true if {@link #sendOwnBlocks} has a block to pass to its sender. */
    protected final boolean hasUnsentBlocks() {
        return own.hasUnsent();
    }

    /** Makes {@link #sendOwnBlocks} begin again with this member's oldest undelivered block. */
    protected final void resendOwnBlocks() {
        own.resend();
    }

    /**
     * Schedules a call of {@link #timerExpired}, and cancels any previously scheduled call. A view change cancels the
     * call too, so set the timer again in {@link #beginView}.
     *
     * @param delayNanos the delay from now; {@link Long#MAX_VALUE} cancels the timer without scheduling a new call
     * @throws IllegalArgumentException if the delay is not positive
     */
    protected final void setTimer(long delayNanos) {
        if (delayNanos < 1) {
            throw new IllegalArgumentException("the timer's delay must be at least 1 ns, not " + delayNanos);
        }
        long atNanos = callNanos + delayNanos;
        timerAtNanos = delayNanos == Long.MAX_VALUE || atNanos < callNanos ? Long.MAX_VALUE : atNanos;
    }

    // Methods that the host calls.

    @Override
    public final void start(EpochStart start, long nowNanos) {
        nextIndex = start.nextIndex();
        start.pending().forEach(own::add);
        views.start(start.view(), nowNanos);
    }

    @Override
    public final boolean canSubmit() {
        return own.bytes() < windowBytes && !context.isShut();
    }

    @Override
    public final void submit(Block block) {
        own.add(block);
        if (block.level() == Delivery.BEST_EFFORT) {
            context.deliver(block, nextIndex - 1);
        }
    }

    @Override
    public final void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        callNanos = nowNanos;
        views.take(from, new ByteReader(slab, offset, length), nowNanos)
                .filter(in -> !views.isFrozen() && !from.equals(self))
                .ifPresent(in -> receive(from, in));
    }

    @Override
    public final void flush(long nowNanos) {
        callNanos = nowNanos;
        if (views.isFrozen()) {
            // This flush may complete the view change.
            views.flush(nowNanos);
        }
        if (!views.isFrozen()) {
            sendPending();
            scheduleResend(nowNanos);
            views.flush(nowNanos);
        }
    }

    @Override
    public final void linkUp(MemberId peer, long nowNanos) {
        callNanos = nowNanos;
        if (view().contains(peer)) {
            resendTo(peer);
        }
    }

    @Override
    public final void linkDown(MemberId peer, long nowNanos) {}

    @Override
    public final void suspect(MemberId peer, boolean suspected, long nowNanos) {
        views.suspect(peer, suspected, nowNanos);
    }

    @Override
    public final void crashed(MemberId peer, long nowNanos) {
        views.crashed(peer, nowNanos);
    }

    @Override
    public final void diedInContact(MemberId peer, long nowNanos) {
        views.diedInContact(peer, nowNanos);
    }

    @Override
    public final void admit(Member joiner, long nowNanos) {
        views.admit(joiner, nowNanos);
    }

    @Override
    public final void leave(long nowNanos) {
        views.leave(nowNanos);
    }

    @Override
    public final void onDeadline(long nowNanos) {
        callNanos = nowNanos;
        views.onDeadline(nowNanos);
        if (nowNanos >= resendAtNanos) {
            resend(nowNanos);
        }
        if (nowNanos >= timerAtNanos) {
            timerAtNanos = Long.MAX_VALUE;
            if (!views.isFrozen()) {
                timerExpired();
            }
        }
    }

    @Override
    public final long nextDeadlineNanos() {
        return context.isOut()
                ? Long.MAX_VALUE
                : Math.min(views.nextDeadlineNanos(), Math.min(resendAtNanos, timerAtNanos));
    }

    @Override
    public final List<Block> stop() {
        context.shut();
        return own.handOver();
    }

    @Override
    public final void close() {
        context.end();
        own.handOver().forEach(block -> block.slab().release());
    }

    /**
     * Returns the statistics of the log and of the view agreement. A subclass may override this method to add its own
     * values.
     */
    @Override
    public Statistics statistics() {
        Statistics.Builder statistics = Statistics.builder();
        statistics.put(type + ".delivered", log.stable());
        statistics.put(type + ".held", log.end() - log.stable());
        statistics.put(type + ".own", own.size());
        statistics.put(type + ".view", views.toString());
        return statistics.build();
    }

    private void scheduleResend(long nowNanos) {
        if (log.stable() == log.end() && own.isEmpty()) {
            resendAtNanos = Long.MAX_VALUE;
        } else if (resendAtNanos == Long.MAX_VALUE || stableAtLastProgress != log.stable()) {
            stableAtLastProgress = log.stable();
            resends = 0;
            resendAtNanos = nowNanos + RESEND_NANOS;
        }
    }

    private void resend(long nowNanos) {
        resendAtNanos = nowNanos + RESEND_NANOS;
        boolean complains = ++resends % RESENDS_PER_COMPLAINT == 0;
        for (MemberId peer : peers()) {
            resendTo(peer);
            if (complains && isWaitingFor(peer)) {
                context.complain(peer, "it does not acknowledge");
            }
        }
    }

    private void deliverBlock(BlockCopy block) {
        long first = nextIndex;
        nextIndex += block.indexes();
        if (context.isOver()) {
            // All members drop a block that is ordered after the end of the epoch. The block's origin keeps it, and
            // returns it from stop().
            return;
        }
        boolean isOwn = block.origin() == ordinalOf(self);
        if (isOwn && !own.isEmpty()) {
            own.delivered();
        }
        if (!isOwn || block.level() != Delivery.BEST_EFFORT) {
            context.deliver(block.toBlock(), block.indexes() == 0 ? first - 1 : first);
        }
    }

    /** Connects the log to the view agreement. A view ends with the longest log among the continuing members. */
    private final class LogOrdering implements BlockOrdering {

        @Override
        public byte[] freeze() {
            return new Holdings(log.stable(), nextIndex, log.unstable()).toBytes();
        }

        @Override
        public void check(byte[] holdings) {
            Holdings.of(holdings);
        }

        @Override
        public byte[] merge(List<byte[]> holdings) {
            return Holdings.longest(holdings.stream().map(Holdings::of).toList())
                    .toBytes();
        }

        @Override
        public long indexAfter(byte[] merged) {
            return Holdings.of(merged).indexAfter();
        }

        @Override
        public void deliver(byte[] merged) {
            log.finish(Holdings.of(merged));
        }

        @Override
        public void begin(View view, long nowNanos) {
            callNanos = nowNanos;
            nextIndex = Math.max(nextIndex, view.index() + 1);
            timerAtNanos = Long.MAX_VALUE;
            own.renumber();
            log.clear();
            beginView();
        }

        @Override
        public boolean hasUndelivered() {
            return !own.isEmpty();
        }
    }
}
