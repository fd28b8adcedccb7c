package org.consort.host.base.network;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.MemberId;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.CrashEvidence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The counterpart of a {@link CrossThreadChannel} that runs on the channel's thread. It hands incoming frames and
 * events to the member as tasks, in order, and sends the frames that the member has queued. While the member runs on
 * this thread, it only forwards calls. The calls that report a peer's death then avoid lambdas, because linking a
 * lambda on first use would delay the failover.
 */
public final class CrossThreadHandler implements ChannelHandler {

    private static final Logger LOG = PlainTextLogger.of(CrossThreadHandler.class);

    /** The limit for the bytes that the member has queued for one link. */
    private static final long LINK_LIMIT_BYTES = 4 << 20;

    /**
     * The limit for the received bytes that are waiting for the member's thread. Protocols bound the data in flight to
     * a member, so exceeding this limit means that the member's thread is not running.
     */
    private static final long HANDED_LIMIT_BYTES = 128 << 20;

    /**
     * The member's view of the outgoing link to a peer, which counts the queued bytes. A new instance is created each
     * time the link comes up, so that a frame meant for an earlier link is never sent over a later one.
     */
    static final class LinkQueue {
        final AtomicLong waitingBytes = new AtomicLong();
        final long number;
        volatile boolean isFull;

        LinkQueue(long number) {
            this.number = number;
        }

        boolean hasRoom() {
            return waitingBytes.get() < LINK_LIMIT_BYTES;
        }
    }

    /** A copied frame, and the link that it was queued for. */
    record QueuedFrame(LinkQueue queue, ByteBuffer bytes) {}

    /** The queue of each outgoing link that is up. Only the member's thread uses this map. */
    final Map<MemberId, LinkQueue> queues = new HashMap<>();

    private final ChannelHandler handler;
    private final Map<MemberId, Long> numbers = new HashMap<>();
    private final Map<MemberId, ArrayDeque<QueuedFrame>> pendingFrames = new HashMap<>();
    private final AtomicLong handedBytes = new AtomicLong();
    private final Frame frame = new Frame();
    private @Nullable MemberExecutor executor;
    private @Nullable Channel real;
    private boolean overrun;
    private long lastNumber;

    /** Creates a handler for a member that starts on this channel's thread. */
    public CrossThreadHandler(ChannelHandler handler) {
        this.handler = handler;
    }

    /**
     * Creates a handler for a member that runs on another thread.
     *
     * @param handler is called on the executor's thread; its first call passes it the {@link CrossThreadChannel}
     */
    public CrossThreadHandler(ChannelHandler handler, MemberExecutor executor) {
        this.handler = handler;
        this.executor = executor;
    }

    /**
     * Switches to direct calls. The member must be running on this thread now, and must have processed all tasks that
     * were handed over to it.
     */
    void enterThread() {
        executor = null;
    }

    /** Switches to handing events over to the given executor, because the member is leaving this thread. */
    void leaveThread(MemberExecutor to) {
        executor = to;
        queues.clear();
        numbers.forEach((peer, number) -> queues.put(peer, new LinkQueue(number)));
    }

    private void dispatch(Runnable call) {
        MemberExecutor to = executor;
        if (to == null) {
            call.run();
            return;
        }
        try {
            to.execute(call);
        } catch (RejectedExecutionException e) {
            LOG.debug("the member's own transport is closed", e);
        }
    }

    @Override
    public void opened(Channel channel) {
        real = channel;
        CrossThreadChannel far = new CrossThreadChannel(channel, this, executor == null);
        dispatch(() -> handler.opened(far));
    }

    @Override
    public void linkUp(MemberId peer) {
        long number = ++lastNumber;
        numbers.put(peer, number);
        pendingFrames.remove(peer);
        dispatch(() -> {
            queues.put(peer, new LinkQueue(number));
            handler.linkUp(peer);
        });
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        forget(peer);
        if (executor == null) {
            onLinkBroken(peer, why);
        } else {
            dispatch(() -> onLinkBroken(peer, why));
        }
    }

    private void onLinkBroken(MemberId peer, String why) {
        queues.remove(peer);
        handler.linkDown(peer, why);
    }

    /** Discards the pending frames for a peer, and drops further frames until a link to it is up again. */
    void forget(MemberId peer) {
        numbers.remove(peer);
        pendingFrames.remove(peer);
    }

    @Override
    public void inboundUp(MemberId peer) {
        dispatch(() -> handler.inboundUp(peer));
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        if (executor == null) {
            handler.inboundDown(peer, why);
        } else {
            dispatch(() -> handler.inboundDown(peer, why));
        }
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        MemberExecutor to = executor;
        if (to == null) {
            handler.frame(from, slab, offset, length);
        } else if (handedBytes.addAndGet(length) <= HANDED_LIMIT_BYTES) {
            ByteBuffer copy =
                    ByteBuffer.allocate(length).put(slab.slice(offset, length)).flip();
            dispatch(() -> handed(from, copy));
        } else if (!overrun) {
            // Dropping a frame would leave a gap in the link's frames, so no later frame may be delivered either.
            overrun = true;
            to.execute(() -> {
                throw new IllegalStateException("more than " + HANDED_LIMIT_BYTES
                        + " bytes arrived over a second transport before the group's thread could process them");
            });
        }
    }

    private void handed(MemberId from, ByteBuffer copy) {
        int length = copy.capacity();
        handedBytes.addAndGet(-length);
        Slab slab = Slab.of(copy);
        try {
            handler.frame(from, slab, 0, length);
        } finally {
            slab.release();
        }
    }

    @Override
    public void burstEnd() {
        if (executor == null) {
            handler.burstEnd();
        }
    }

    @Override
    public void writable(MemberId peer) {
        ArrayDeque<QueuedFrame> waiting = pendingFrames.get(peer);
        while (waiting != null && !waiting.isEmpty()) {
            if (offer(peer, waiting.peek()) == Channel.Offer.BUSY) {
                return;
            }
            frameSent(peer, waiting.remove());
        }
        pendingFrames.remove(peer);
        if (executor == null) {
            handler.writable(peer);
        }
    }

    /** Returns true if frames for the peer are still pending that the member queued before it moved to this thread. */
    boolean hasQueuedFrames(MemberId peer) {
        return !pendingFrames.isEmpty() && pendingFrames.containsKey(peer);
    }

    /**
     * Sends a frame that the member has queued, or keeps it while the link is busy. Drops the frame if its link has
     * gone down since.
     */
    void send(MemberId to, QueuedFrame queued) {
        Long number = numbers.get(to);
        if (number == null || number != queued.queue().number) {
            return;
        }
        if (pendingFrames.containsKey(to) || offer(to, queued) == Channel.Offer.BUSY) {
            pendingFrames.computeIfAbsent(to, none -> new ArrayDeque<>()).add(queued);
        } else {
            frameSent(to, queued);
        }
    }

    private Channel.Offer offer(MemberId to, QueuedFrame queued) {
        Channel over = real;
        if (over == null) {
            return Channel.Offer.UNREACHABLE;
        }
        Slab slab = Slab.of(queued.bytes());
        frame.clear().putRange(slab, 0, queued.bytes().capacity());
        Channel.Offer offer = over.offer(to, frame);
        frame.clear();
        slab.release();
        return offer;
    }

    private void frameSent(MemberId to, QueuedFrame queued) {
        LinkQueue queue = queued.queue();
        long left = queue.waitingBytes.addAndGet(-queued.bytes().capacity());
        if (queue.isFull && left < LINK_LIMIT_BYTES / 2) {
            queue.isFull = false;
            dispatch(() -> handler.writable(to));
        }
    }

    @Override
    public void crashed(MemberId peer, CrashEvidence evidence) {
        if (executor == null) {
            handler.crashed(peer, evidence);
        } else {
            dispatch(() -> handler.crashed(peer, evidence));
        }
    }

    @Override
    public void reported(MemberId peer, byte[] content) {
        if (executor == null) {
            handler.reported(peer, content);
        } else {
            dispatch(() -> handler.reported(peer, content));
        }
    }

    @Override
    public void greeted(String address, MemberId peer) {
        dispatch(() -> handler.greeted(address, peer));
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        dispatch(() -> handler.refused(address, refusal, why));
    }

    @Override
    public void deadline(long nowNanos) {
        dispatch(() -> handler.deadline(nowNanos));
    }

    /** Notifies the member directly and not through a task, because the lost thread may be the member's own. */
    @Override
    public void threadLost() {
        handler.threadLost();
    }
}
