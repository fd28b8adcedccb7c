package org.consort.host.base.network;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.host.base.security.ForwardingChannelHandler;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.GroupThread;
import org.jspecify.annotations.Nullable;

/**
 * A member's channel that stays the same object while the transport's bundle is updated, and delegates to a channel of
 * whichever version is installed. While no version is installed, the member is paused: it has no thread, its tasks
 * wait, and its links are down. The group's thread is the thread of the current underlying channel, and changes with
 * it. Everything that the old thread did happens-before what the next thread does.
 *
 * <p>This class has no task queue. Tasks wait in a {@link MemberExecutor}, which uses {@link #execute} only to schedule
 * its next turn.
 */
public final class UpdatableChannel extends ForwardingChannelHandler implements Channel, GroupThread {

    private final ChannelRequest request;
    private final Consumer<UpdatableChannel> whenClosed;
    private final Set<MemberExecutor> executors = new CopyOnWriteArraySet<>();
    private final Map<MemberId, String> wanted = new LinkedHashMap<>();
    private final Set<MemberId> outbound = new LinkedHashSet<>();
    private final Set<MemberId> inbound = new LinkedHashSet<>();
    private volatile @Nullable Channel present;
    /** Completes when {@link #present} is set. It is replaced with a new future before {@code present} is cleared. */
    private volatile CompletableFuture<Void> open = new CompletableFuture<>();

    private volatile boolean closed;
    private boolean began;
    private long deadlineNanos = Long.MAX_VALUE;
    private volatile long lastNanos = Long.MIN_VALUE;
    private volatile long leadNanos;

    UpdatableChannel(ChannelRequest request, ChannelHandler handler, Consumer<UpdatableChannel> whenClosed) {
        super(handler);
        this.request = request;
        this.whenClosed = whenClosed;
    }

    ChannelRequest request() {
        return request;
    }

    /** Returns true between {@link #freeze} and the opening of the next underlying channel. */
    boolean isAway() {
        return present == null && began && !closed;
    }

    /**
     * Closes the underlying channel because its transport is being removed. All links are reported as down, and no task
     * runs until the next channel opens. This is the last call on the group's old thread.
     */
    public void freeze() {
        for (MemberId peer : List.copyOf(outbound)) {
            linkDown(peer, "the transport is being replaced at this node");
        }
        for (MemberId peer : List.copyOf(inbound)) {
            inboundDown(peer, "the transport is being replaced at this node");
        }
        Channel last = present;
        if (last != null) {
            nowNanos();
            open = new CompletableFuture<>();
            present = null;
            last.close();
        }
    }

    /**
     * Runs {@link #freeze} on the channel's thread, for a channel whose thread is not the member's. The future
     * completes when that is done.
     */
    public CompletableFuture<Void> freezeSoon() {
        CompletableFuture<Void> frozen = new CompletableFuture<>();
        execute(() -> {
            freeze();
            frozen.complete(null);
        });
        return frozen;
    }

    /**
     * Closes this channel if it is waiting for another version of the transport, and returns true in that case. No
     * underlying channel can open afterwards, and no task runs. May be called from any thread.
     */
    public synchronized boolean closeIfSuspended() {
        boolean away = isAway();
        closed |= away;
        return away;
    }

    // ---- events of the channel

    @Override
    public void opened(Channel channel) {
        synchronized (this) {
            if (closed) {
                channel.close();
                return;
            }
            present = channel;
        }
        open.complete(null);
        if (!began) {
            began = true;
            next.opened(this);
            return;
        }
        // The offset keeps the member's time from going backwards, whatever clock the new channel has.
        leadNanos = Math.max(0, lastNanos - channel.thread().nowNanos());
        wanted.forEach(channel::connect);
        channel.thread().wakeAt(toThread(deadlineNanos));
        executors.forEach(executor -> executor.resume(this));
        next.burstEnd();
    }

    @Override
    public void linkUp(MemberId peer) {
        outbound.add(peer);
        next.linkUp(peer);
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        outbound.remove(peer);
        next.linkDown(peer, why);
    }

    @Override
    public void inboundUp(MemberId peer) {
        inbound.add(peer);
        next.inboundUp(peer);
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        inbound.remove(peer);
        next.inboundDown(peer, why);
    }

    @Override
    public void deadline(long nowNanos) {
        next.deadline(nowNanos());
    }

    @Override
    public void threadLost() {
        nowNanos();
        synchronized (this) {
            closed = true;
            open = new CompletableFuture<>();
            present = null;
        }
        whenClosed.accept(this);
        next.threadLost();
    }

    // ---- the group's calls to the channel

    @Override
    public GroupThread thread() {
        return this;
    }

    @Override
    public void connect(MemberId peer, String address) {
        wanted.put(peer, address);
        Channel to = present;
        if (to != null) {
            to.connect(peer, address);
        }
    }

    @Override
    public void greet(String address) {
        Channel to = present;
        if (to != null) {
            to.greet(address);
        }
    }

    @Override
    public void disconnect(MemberId peer) {
        wanted.remove(peer);
        outbound.remove(peer);
        Channel from = present;
        if (from != null) {
            from.disconnect(peer);
        }
    }

    @Override
    public Offer offer(MemberId to, Frame frame) {
        Channel over = present;
        if (over == null) {
            return closed ? Offer.CLOSED : Offer.UNREACHABLE;
        }
        return over.offer(to, frame);
    }

    @Override
    public void cut(MemberId peer, String why) {
        Channel over = present;
        if (over != null) {
            over.cut(peer, why);
        }
    }

    @Override
    public boolean isWritable(MemberId to) {
        Channel over = present;
        return over != null && over.isWritable(to);
    }

    /**
     * Encodes a crash report with the underlying channel. Returns empty while no version of the transport is installed.
     */
    @Override
    public Optional<byte[]> crashReport(byte[] content) {
        Channel over = present;
        return over == null ? Optional.empty() : over.crashReport(content);
    }

    @Override
    public void close() {
        Channel last;
        synchronized (this) {
            closed = true;
            last = present;
        }
        if (last != null) {
            last.close();
        }
        whenClosed.accept(this);
    }

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        Channel over = present;
        if (over != null) {
            return over.releaseSlabs();
        }
        // A closed channel holds no slabs. But the future has to complete on the group's thread, and there is none
        // until the next channel is open.
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute(() -> done.complete(null));
        return done;
    }

    // ---- the group's calls to the thread

    /**
     * Registers an executor to be resumed whenever a channel of another version of the transport has opened. May be
     * called from any thread.
     */
    void resumes(MemberExecutor executor) {
        executors.add(executor);
    }

    /**
     * Hands a task to the thread of the current underlying channel, or of the next one if there is none. Across a
     * replacement of the transport, tasks are not ordered, and a task that the old thread has accepted may run late or
     * never. A {@link MemberExecutor} compensates for both.
     */
    @Override
    public void execute(Runnable task) {
        Channel over = present;
        if (over == null) {
            open.thenRun(() -> execute(task));
            return;
        }
        try {
            over.thread().execute(task);
        } catch (RejectedExecutionException e) {
            if (present == over) {
                throw e;
            }
            execute(task);
        }
    }

    @Override
    public boolean isCurrent() {
        Channel over = present;
        return over != null && over.thread().isCurrent();
    }

    @Override
    public long nowNanos() {
        Channel over = present;
        if (over != null) {
            lastNanos = over.thread().nowNanos() + leadNanos;
        }
        return lastNanos;
    }

    @Override
    public void wakeAt(long nanos) {
        deadlineNanos = nanos;
        Channel over = present;
        if (over != null) {
            over.thread().wakeAt(toThread(nanos));
        }
    }

    @Override
    public void abandon() {
        Objects.requireNonNull(present, "the group has no thread").thread().abandon();
    }

    private long toThread(long nanos) {
        return nanos == Long.MAX_VALUE ? nanos : nanos - leadNanos;
    }
}
