package org.consort.links;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.GroupThread;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/**
 * The base class for a transport's channel. It manages one group's peers, its links in both directions and its thread,
 * all on one event loop. A subclass implements dialling, and adds the incoming links that other members dial.
 */
public abstract class GroupChannel implements Channel, InboundLink.Owner {

    private final ChannelRequest request;
    private final Resources context;
    private final EventLoopThread thread;
    private final GuardedHandler guardedHandler;
    private final LinkPeer.Shared shared;
    private final CrashReportQueue reports;
    private final Map<MemberId, LinkPeer> peers = new HashMap<>();
    private final List<LinkPeer> dirty = new ArrayList<>();
    private final List<DialAttempt> greetings = new ArrayList<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private boolean closed;

    /**
     * The resources that a transport provides to a channel.
     *
     * @param loop the event loop on which its links run
     * @param channels the channels of the transport, notified when this one closes
     * @param retireLoop abandons the loop because it hangs, so that no later channel is assigned to it, and closing the
     *     transport does not wait for it. Runs on another thread
     */
    public record Resources(
            LinkEventLoop loop,
            LinkSettings settings,
            TransportCounters counters,
            ChannelRegistry<?> channels,
            Runnable retireLoop) {}

    /** Creates a channel that is not started. */
    protected GroupChannel(ChannelRequest request, ChannelHandler handler, Resources context) {
        this.request = request;
        this.context = context;
        this.thread = new EventLoopThread(context.loop(), new Work());
        this.guardedHandler = new GuardedHandler(request.group(), handler, context.counters());
        this.shared = new LinkPeer.Shared(
                context.settings().transport(),
                request.group(),
                context.settings().crashEvidence(),
                guardedHandler,
                thread);
        this.reports = new CrashReportQueue(thread, context.loop(), guardedHandler);
    }

    /** The callbacks that the thread runs for this channel. */
    private final class Work implements EventLoopThread.Work {
        @Override
        public void run(Runnable task) {
            guardedHandler.guard(task);
        }

        @Override
        public void burstEnd() {
            guardedHandler.burstEnd();
            flush();
        }

        @Override
        public void deadline(long nowNanos) {
            guardedHandler.deadline(nowNanos);
        }

        @Override
        public void abandon() {
            context.channels().abandon(GroupChannel.this).forEach(lost -> lost.guardedHandler.threadLost());
        }
    }

    /**
     * Creates a connection attempt, without starting it.
     *
     * @param expected the member to which a link is wanted; empty to only find out which member listens at the address
     */
    protected abstract DialAttempt dial(String to, Optional<MemberId> expected, DialAttempt.Outcome outcome);

    /**
     * Encodes a crash report as the first message of a connection, and signs it if the transport has certificates.
     * Returns empty if the transport does not listen on a TCP port. May be called from any thread.
     */
    protected Optional<byte[]> frameReport(CrashReport report) {
        return Optional.empty();
    }

    /**
     * Returns the reason why the channel can't accept another incoming link, or empty if it can.
     *
     * @param inboundLinks the number of incoming links that the channel has, including links that are not up yet
     */
    protected final Optional<Rejection> refusal(int inboundLinks) {
        if (closed) {
            return Optional.of(Rejection.late());
        } else if (inboundLinks < LinkSettings.LINKS_LIMIT) {
            return Optional.empty();
        }
        context.counters().overLimit.increment();
        return Optional.of(Rejection.tooManyLinks(request.self()));
    }

    final void retireLoop() {
        context.retireLoop().run();
    }

    /** Called on the channel's thread when the channel opens, immediately before the first call of the handler. */
    protected void onOpening() {}

    /** Called when the channel starts to close, before the goodbye messages are sent. */
    protected void onClosing() {}

    /** Called when the channel and all its links have been closed. */
    protected void onClosed() {}

    /** Starts the channel: calls the handler for the first time. Called once, from any thread. */
    final void begin() {
        thread.execute(() -> {
            onOpening();
            guardedHandler.opened(this);
        });
    }

    /** The request that the channel was opened with. Callable from any thread. */
    public final ChannelRequest request() {
        return request;
    }

    /**
     * Returns a future that completes on the event loop when the channel and all its links are closed. May be called
     * from any thread.
     */
    public final CompletableFuture<Void> closeFuture() {
        return gone;
    }

    /** The transport's counters. Callable from any thread. */
    public final TransportCounters counters() {
        return context.counters();
    }

    /** The event loop on which its links run. Callable from any thread. */
    public LinkEventLoop loop() {
        return context.loop();
    }

    /** Makes the channel's thread reject new tasks, because the transport is closed. May be called from any thread. */
    final void stop() {
        thread.stop();
    }

    @Override
    public final GroupThread thread() {
        return thread;
    }

    /**
     * Schedules the end of the group's burst for the end of the loop's current iteration. Must be called after any work
     * for the group.
     */
    protected final void scheduleBurstEnd() {
        thread.scheduleBurstEnd();
    }

    @Override
    public final void connect(MemberId id, String to) {
        LinkPeer peer = closed ? null : peerOf(id);
        if (peer == null) {
            return;
        }
        Reconnector before = peer.reconnector();
        if (before != null && before.address().equals(to)) {
            before.dialSoon();
            return;
        }
        boolean stood = peer.outbound() != null;
        breakOutbound(peer);
        long probeNanos = Math.max(1_000_000L, request.probeNanos());
        Reconnector.Target target =
                new Reconnector.Target(to, probeNanos, outcome -> dial(to, Optional.of(id), outcome));
        Reconnector reconnector = new Reconnector(thread, context.counters(), target, peer);
        peer.dialWith(reconnector);
        if (stood) {
            loop().execute(() -> {
                guardedHandler.linkDown(id, "the member has a new address, " + to);
                scheduleBurstEnd();
            });
        }
        reconnector.dialSoon();
    }

    private LinkPeer peerOf(MemberId id) {
        return peers.computeIfAbsent(id, unknown -> new LinkPeer(unknown, shared));
    }

    @Override
    public final void greet(String to) {
        if (!closed) {
            loop().execute(() -> greetNow(to));
        }
    }

    private void greetNow(String to) {
        if (closed) {
            return;
        }
        Greeting greeting = new Greeting(to);
        DialAttempt attempt = new StaggeredDial(loop(), outcome -> dial(to, Optional.empty(), outcome), greeting);
        greeting.attempt = attempt;
        greetings.add(attempt);
        attempt.start();
    }

    /** Reports the result of a greeting, which asks which member listens at an address, to the group's handler. */
    private final class Greeting implements DialAttempt.Outcome {
        private final String to;
        private @Nullable DialAttempt attempt;

        Greeting(String to) {
            this.to = to;
        }

        @Override
        public void onAccepted(DialAttempt.DialedConnection connection, MemberId who) {
            greetings.remove(attempt);
            connection.part();
            guardedHandler.greeted(to, who);
            scheduleBurstEnd();
        }

        @Override
        public void failed(ConnectFailure refusal, Optional<MemberId> who, String why) {
            greetings.remove(attempt);
            guardedHandler.refused(to, refusal, why);
            scheduleBurstEnd();
        }
    }

    @Override
    public final void disconnect(MemberId id) {
        LinkPeer peer = peers.get(id);
        if (peer != null) {
            breakOutbound(peer);
            forget(peer);
        }
    }

    private void breakOutbound(LinkPeer peer) {
        OutboundLink link = peer.giveUpOutbound();
        if (link != null) {
            link.drop();
        }
    }

    private void forget(LinkPeer peer) {
        if (peer.isUnused()) {
            peers.remove(peer.id());
        }
    }

    @Override
    public final Offer offer(MemberId to, Frame frame) {
        if (closed) {
            return Offer.CLOSED;
        }
        if (frame.length() > request.frameLimitBytes()) {
            throw new IllegalArgumentException("a frame of " + frame.length() + " bytes; group '" + request.group()
                    + "' opened this channel for at most " + request.frameLimitBytes());
        }
        LinkPeer peer = peers.get(to);
        OutboundLink link = peer == null ? null : peer.outbound();
        if (peer == null || link == null) {
            return Offer.UNREACHABLE;
        }
        Offer offer = link.offer(frame);
        if (offer == Offer.ACCEPTED && peer.markDirty()) {
            dirty.add(peer);
            peer.sent();
            scheduleBurstEnd();
        }
        return offer;
    }

    @Override
    public final void cut(MemberId from, String why) {
        LinkPeer peer = peers.get(from);
        InboundLink link = peer == null ? null : peer.inbound();
        if (peer != null && link != null) {
            loop().execute(() -> peer.cut(link, why));
        }
    }

    @Override
    public final boolean isWritable(MemberId to) {
        LinkPeer peer = closed ? null : peers.get(to);
        OutboundLink link = peer == null ? null : peer.outbound();
        return link != null && link.isWritable();
    }

    @Override
    public final Optional<byte[]> crashReport(byte[] content) {
        if (content.length > reportLimitBytes()) {
            throw new IllegalArgumentException(
                    "a crash report of " + content.length + " bytes; at most " + reportLimitBytes());
        }
        return frameReport(new CrashReport(request.group(), request.self(), content));
    }

    /**
     * Returns the maximum size of a crash report's content. If the channel has an authenticator, the content also
     * includes a proof.
     */
    private int reportLimitBytes() {
        return REPORT_LIMIT_BYTES + (request.authenticator().isPresent() ? LinkAuthenticator.TOKEN_LIMIT : 0);
    }

    /**
     * Passes a crash report to the group. Returns false if the report is too long, or if there are too many reports.
     * May be called from any thread.
     */
    final boolean accept(CrashReport report) {
        return report.content().length <= reportLimitBytes() && reports.offer(report);
    }

    @Override
    public final void close() {
        goodbye();
    }

    @Override
    public final CompletableFuture<Void> releaseSlabs() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        // Defer the work by two iterations. It must not run within a call of frame(), and a closed link releases its
        // slabs only one iteration later.
        loop().execute(() -> loop().execute(() -> {
            peers.values().forEach(LinkPeer::releaseSlabs);
            new SendDrain(peers.values(), context.settings().goodbyeMillis(), loop())
                    .whenDone(() -> done.complete(null));
        }));
        return done;
    }

    /** Closes the channel. The result completes when all its links are closed. Must be called on the loop. */
    final CompletableFuture<Void> goodbye() {
        if (closed) {
            return gone;
        }
        closed = true;
        guardedHandler.mute();
        context.channels().leave(this);
        flush();
        greetings.forEach(DialAttempt::cancel);
        onClosing();
        new GoodbyeRound(peers.values(), context.settings().goodbyeMillis(), loop()).whenDone(() -> {
            onClosed();
            gone.complete(null);
        });
        return gone;
    }

    @Override
    public final void established(InboundLink link) {
        peerOf(link.from()).inboundUp(link);
    }

    /**
     * Dials all earlier incarnations of a member, after a later incarnation has dialled this node. The response at an
     * earlier incarnation's address proves whether that incarnation is dead or alive.
     */
    protected final void proveOlderIncarnations(MemberId later) {
        for (LinkPeer peer : peers.values()) {
            Reconnector reconnector = peer.reconnector();
            if (reconnector != null && later.succeeds(peer.id())) {
                reconnector.dialEagerly();
            }
        }
    }

    @Override
    public final void frame(MemberId from, Slab slab, int offset, int length) {
        guardedHandler.frame(from, slab, offset, length);
    }

    @Override
    public final void burstEnd() {
        scheduleBurstEnd();
    }

    @Override
    public final void goodbye(InboundLink link) {
        context.counters().goodbyes.increment();
        LinkPeer peer = peers.get(link.from());
        if (peer != null) {
            peer.onGoodbye();
        }
    }

    @Override
    public final void onBroken(InboundLink link, String why) {
        LinkPeer peer = peers.get(link.from());
        if (peer != null) {
            peer.inboundDown(link, why);
            forget(peer);
        }
    }

    private void flush() {
        for (int i = 0; i < dirty.size(); i++) {
            dirty.get(i).flush();
        }
        dirty.clear();
    }
}
