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
 * The channel of one group, on one event loop: its peers, its links in both directions and its thread. A transport
 * implements how to dial, and adds the links that other members dial.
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
     * What a channel needs from its transport.
     *
     * @param loop the event loop on which its links run
     * @param channels the channels of the transport, notified when this one closes
     * @param retireLoop gives up the loop because it hangs: no later channel gets it, and closing the transport does
     *     not wait for it. Runs on another thread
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
            GroupChannel.this.burstEnd();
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
     * Creates an attempt, which is not started yet.
     *
     * @param expected the member to link to; empty to ask which member is there
     */
    protected abstract DialAttempt dial(String to, Optional<MemberId> expected, DialAttempt.Outcome outcome);

    /**
     * Frames a crash report as the first message of a connection, and signs it if the transport has certificates. Empty
     * if the transport does not listen on a TCP port. Callable from any thread.
     */
    protected Optional<byte[]> frameReport(CrashReport report) {
        return Optional.empty();
    }

    /**
     * Why the channel can't take another link from a member; empty if it can.
     *
     * @param inboundLinks how many such links it has, including those that are not up yet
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

    /** Runs first on the channel's thread, right before the handler's first call. */
    protected void onOpening() {}

    /** The channel is closing; the goodbyes follow. */
    protected void onClosing() {}

    /** The channel and all its links are closed. */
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

    /** Completes on the loop when the channel and all its links are closed. Callable from any thread. */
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

    /** The transport is closed: the thread rejects new tasks. Callable from any thread. */
    final void stop() {
        thread.stop();
    }

    @Override
    public final GroupThread thread() {
        return thread;
    }

    /** Must be called after any work for the group: its burst ends with the loop's iteration. */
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

    /** Reports to the group what an address answered. */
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

    /** With a guard, the content includes a proof. */
    private int reportLimitBytes() {
        return REPORT_LIMIT_BYTES + (request.authenticator().isPresent() ? LinkAuthenticator.TOKEN_LIMIT : 0);
    }

    /**
     * Hands a crash report to the group. Returns false if it is too long, or if there are too many. Callable from any
     * thread.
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
        // Not within a call of frame(). A closed link releases what it holds one iteration later.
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
     * A later incarnation of a member has dialled this node. Dials the earlier ones: what answers there proves them
     * dead, or alive.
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
        guardedHandler.burstEnd();
        flush();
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
