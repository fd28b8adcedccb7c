package org.consort.host.base.network;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.consort.MemberId;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.GroupThread;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A wrapper that lets a member use a channel that runs on a different thread than the member. Frames and events in both
 * directions are then copied and handed over as tasks, so that two threads never share a slab; both directions are
 * bounded. While the member runs on the channel's thread, from {@link #enterThread} to {@link #leaveThread}, everything
 * is passed on directly.
 *
 * <p>This class is called on the member's thread. {@link CrossThreadHandler} is its counterpart on the channel's
 * thread.
 */
public final class CrossThreadChannel implements Channel {

    private static final Logger LOG = PlainTextLogger.of(CrossThreadChannel.class);

    private final Channel delegate;
    private final CrossThreadHandler handler;
    private boolean direct;
    /**
     * The executor that runs the member's calls on the channel's thread. It is created for the first call that has to
     * cross threads.
     */
    private @Nullable MemberExecutor calls;

    /** @param direct whether the member is on the channel's thread */
    public CrossThreadChannel(Channel delegate, CrossThreadHandler handler, boolean direct) {
        this.delegate = delegate;
        this.handler = handler;
        this.direct = direct;
    }

    /**
     * Switches to direct calls, because the member now runs on this channel's thread. The member's queued calls run
     * first, so that no later frame overtakes them.
     */
    public void enterThread() {
        if (calls != null) {
            calls.runWaiting();
        }
        direct = true;
        handler.enterThread();
    }

    /**
     * Switches to queued calls, because the member is about to leave this channel's thread. From now on, the member's
     * calls are handed over as tasks, even those that it still makes on this thread.
     *
     * @return a future that completes on this thread when the two threads no longer share any slab
     */
    public CompletableFuture<Void> leaveThread(MemberExecutor executor) {
        direct = false;
        handler.leaveThread(executor);
        return delegate.releaseSlabs();
    }

    @Override
    public GroupThread thread() {
        return delegate.thread();
    }

    private void runOnChannelThread(Runnable task) {
        if (direct) {
            task.run();
            return;
        }
        try {
            if (calls == null) {
                calls = new MemberExecutor(delegate.thread(), Runnable::run);
            }
            calls.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("a transport was closed while one of its channels was open", e);
        }
    }

    @Override
    public void connect(MemberId peer, String address) {
        runOnChannelThread(() -> delegate.connect(peer, address));
    }

    @Override
    public void greet(String address) {
        runOnChannelThread(() -> delegate.greet(address));
    }

    @Override
    public void disconnect(MemberId peer) {
        handler.queues.remove(peer);
        runOnChannelThread(() -> {
            handler.forget(peer);
            delegate.disconnect(peer);
        });
    }

    @Override
    public Offer offer(MemberId to, Frame frame) {
        if (direct) {
            return handler.hasQueuedFrames(to) ? Offer.BUSY : delegate.offer(to, frame);
        }
        CrossThreadHandler.LinkQueue queue = handler.queues.get(to);
        if (queue == null) {
            return Offer.UNREACHABLE;
        }
        if (!queue.hasRoom()) {
            queue.isFull = true;
            // Checks again, because the other thread may have drained the queue just before it could see the flag.
            if (!queue.hasRoom()) {
                return Offer.BUSY;
            }
        }
        ByteBuffer copy = ByteBuffer.allocate(frame.length());
        frame.writeTo(copy);
        queue.waitingBytes.addAndGet(copy.capacity());
        runOnChannelThread(() -> handler.send(to, new CrossThreadHandler.QueuedFrame(queue, copy)));
        return Offer.ACCEPTED;
    }

    @Override
    public void cut(MemberId peer, String why) {
        runOnChannelThread(() -> delegate.cut(peer, why));
    }

    @Override
    public boolean isWritable(MemberId to) {
        if (direct) {
            return !handler.hasQueuedFrames(to) && delegate.isWritable(to);
        }
        CrossThreadHandler.LinkQueue queue = handler.queues.get(to);
        return queue != null && queue.hasRoom();
    }

    @Override
    public Optional<byte[]> crashReport(byte[] content) {
        return delegate.crashReport(content);
    }

    @Override
    public void close() {
        handler.queues.clear();
        runOnChannelThread(delegate::close);
    }

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        return delegate.releaseSlabs();
    }
}
