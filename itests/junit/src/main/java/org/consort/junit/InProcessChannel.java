package org.consort.junit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.GroupThread;

/**
 * A member's end of an {@link InProcessNetwork}. Its tasks and events wait in one queue, which is not processed while
 * the node is paused.
 */
final class InProcessChannel implements Channel, GroupThread {

    /** The maximum number of tasks that run in a row, before other members get their turn on the event loop. */
    private static final int BURST_TASKS = 64;

    private final InProcessNetwork network;
    private final InProcessTransport node;
    private final ChannelRequest request;
    private final ChannelHandler handler;
    private final Map<MemberId, InProcessLink> links = new LinkedHashMap<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private boolean isOpen;
    private Future<?> timer = CompletableFuture.completedFuture(0);
    private long timerNanos = Long.MAX_VALUE;

    InProcessChannel(
            InProcessNetwork network, InProcessTransport node, ChannelRequest request, ChannelHandler handler) {
        this.network = network;
        this.node = node;
        this.request = request;
        this.handler = handler;
        tasks.add(() -> handler.opened(this));
    }

    void begin() {
        isOpen = true;
        wake();
        network.update();
    }

    MemberId id() {
        return request.self();
    }

    boolean isOpen() {
        return isOpen && node.isListening();
    }

    boolean isPaused() {
        return node.isPaused();
    }

    /** Queues an event for the handler. The event is dropped if the channel is closed before it is processed. */
    void post(Consumer<ChannelHandler> event) {
        execute(() -> {
            if (isOpen()) {
                event.accept(handler);
            }
        });
    }

    void wake() {
        if (isScheduled.compareAndSet(false, true)) {
            network.execute(this::runBurst);
        }
    }

    private void runBurst() {
        isScheduled.set(false);
        if (node.isPaused()) {
            return;
        }
        for (int i = 0; i < BURST_TASKS && !tasks.isEmpty(); i++) {
            InProcessNetwork.runGuarded(tasks.remove());
        }
        if (!tasks.isEmpty()) {
            wake();
        }
        if (isOpen()) {
            handler.burstEnd();
        }
    }

    /** Returns the open channel of this group at the given address, if there is one. */
    Optional<InProcessChannel> channelAt(String address) {
        return network.at(address).flatMap(other -> other.channel(request.group()));
    }

    /** Returns the reason why this member cannot reach the group at an address, or empty if it can. */
    Optional<ConnectFailure> failureAt(String address) {
        if (address.equals(node.address())) {
            return Optional.of(ConnectFailure.SELF);
        } else if (!isOpen() || network.isCut(node.address(), address)) {
            return Optional.of(ConnectFailure.SILENT);
        } else if (network.at(address).isEmpty()) {
            return Optional.of(ConnectFailure.NOBODY);
        }
        return channelAt(address).isEmpty() ? Optional.of(ConnectFailure.NO_SUCH_GROUP) : Optional.empty();
    }

    void updateLinks() {
        links.values().forEach(InProcessLink::update);
    }

    @Override
    public GroupThread thread() {
        return this;
    }

    @Override
    public void connect(MemberId peer, String address) {
        if (link(peer).filter(known -> known.address().equals(address)).isEmpty()) {
            disconnect(peer);
            InProcessLink link = new InProcessLink(this, peer, address);
            links.put(peer, link);
            link.update();
        }
    }

    @Override
    public void greet(String address) {
        Optional<InProcessChannel> other = channelAt(address).filter(channel -> !channel.isPaused());
        Optional<ConnectFailure> failure = failureAt(address);
        if (failure.isEmpty() && other.isPresent()) {
            post(events -> events.greeted(address, other.get().id()));
        } else {
            post(events -> events.refused(address, failure.orElse(ConnectFailure.SILENT), "no member answers"));
        }
    }

    @Override
    public void disconnect(MemberId peer) {
        Optional.ofNullable(links.remove(peer)).ifPresent(InProcessLink::close);
    }

    @Override
    public void cut(MemberId peer, String why) {
        linkFrom(peer.name()).ifPresent(link -> {
            link.breakDown(why);
            link.update();
        });
    }

    @Override
    public Offer offer(MemberId to, Frame frame) {
        if (frame.length() > request.frameLimitBytes()) {
            throw new IllegalArgumentException("a frame of " + frame.length() + " bytes is too large");
        }
        return isOpen() ? link(to).map(link -> link.offer(frame)).orElse(Offer.UNREACHABLE) : Offer.CLOSED;
    }

    @Override
    public boolean isWritable(MemberId to) {
        return link(to).filter(InProcessLink::isWritable).isPresent();
    }

    private Optional<InProcessLink> link(MemberId peer) {
        return Optional.ofNullable(links.get(peer));
    }

    private Optional<InProcessLink> linkFrom(String address) {
        return channelAt(address).flatMap(other -> other.link(id()));
    }

    @Override
    public Optional<byte[]> crashReport(byte[] content) {
        return Optional.of(InProcessCrashReporter.message(request, content));
    }

    @Override
    public void close() {
        for (MemberId peer : links.keySet()) {
            if (failureAt(peer.name()).isEmpty()) {
                linkFrom(peer.name()).ifPresent(InProcessLink::goodbye);
            }
        }
        links.values().forEach(InProcessLink::close);
        links.clear();
        isOpen = false;
        timer.cancel(false);
        node.remove(this);
        network.update();
    }

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        // There is nothing to release, because each frame is copied into its own slab.
        return CompletableFuture.runAsync(() -> {}, this::execute);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    @Override
    public boolean isCurrent() {
        return network.isCurrentThread();
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void wakeAt(long nanos) {
        if (nanos == timerNanos) {
            return;
        }
        timer.cancel(false);
        timerNanos = nanos;
        if (nanos != Long.MAX_VALUE) {
            long now = nowNanos();
            timer = network.schedule(() -> post(events -> expire(nanos)), nanos <= now ? 0 : nanos - now);
        }
    }

    private void expire(long nanos) {
        if (nanos == timerNanos) {
            timerNanos = Long.MAX_VALUE;
            handler.deadline(nowNanos());
        }
    }
}
