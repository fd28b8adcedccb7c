package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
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
import org.consort.spi.transport.CrashEvidence;
import org.consort.spi.transport.GroupThread;
import org.consort.spi.transport.LinkAuthenticator;

/** The channel of one group on a {@link SimTransport}. */
final class SimChannel implements Channel, GroupThread, SimEndpoint {

    private static final long SILENCE_NANOS = 150 * VirtualClock.MILLI;

    /**
     * The state of an outgoing link: the peer's address, and whether the link has been up since the peer last closed
     * its channel in an orderly way.
     */
    private static final class Link {
        final String address;
        boolean wasConnected;
        boolean complained;
        boolean succeeded;

        Link(String address) {
            this.address = address;
        }
    }

    private final SimProcess process;
    private final SimProcess.Use use;
    private final SimContext context;
    private final ChannelRequest request;
    private final ChannelHandler handler;
    private final SimThread simThread;
    private final SeededRandom random;
    private final Map<MemberId, Link> links = new LinkedHashMap<>();
    private boolean open = true;
    private long alarm;
    private long alarmAt = Long.MAX_VALUE;

    SimChannel(SimProcess process, SimProcess.Use use, ChannelRequest request, ChannelHandler handler) {
        this.process = process;
        this.use = use;
        this.context = process.context();
        this.request = request;
        this.handler = handler;
        this.random = context.random.split();
        this.simThread = process.simThread(() -> ifOpen(handler::burstEnd));
    }

    void begin() {
        simThread.post(() -> handler.opened(this));
    }

    private void ifOpen(Runnable call) {
        if (open && process.runs()) {
            call.run();
        }
    }

    private void post(Runnable call) {
        simThread.post(() -> ifOpen(call));
    }

    private long delay() {
        return context.network.conditions().delay(random);
    }

    // Implementation of Channel.

    @Override
    public GroupThread thread() {
        return this;
    }

    @Override
    public void connect(MemberId peer, String address) {
        Link known = links.get(peer);
        if (!open || known != null && known.address.equals(address)) {
            return;
        }
        disconnect(peer);
        Link link = new Link(address);
        links.put(peer, link);
        context.clock.after(delay(), () -> dial(peer, link));
    }

    @Override
    public void disconnect(MemberId peer) {
        if (links.remove(peer) != null) {
            context.network.disconnect(this, peer);
        }
    }

    @Override
    public Offer offer(MemberId to, Frame frame) {
        if (!open || !process.runs()) {
            return Offer.CLOSED;
        }
        if (frame.length() > request.frameLimitBytes()) {
            throw new IllegalArgumentException("a frame of " + frame.length() + " bytes");
        }
        process.sending(true);
        Offer offer = process.runs() ? context.network.offer(this, to, frame) : Offer.CLOSED;
        context.trace.add(context.clock.nowNanos(), () -> id() + " → " + to + " " + frame.length() + " B " + offer);
        process.sending(false);
        return offer;
    }

    @Override
    public void cut(MemberId peer, String why) {
        context.network.linkFrom(this, peer).ifPresent(link -> link.breakLink(why));
    }

    @Override
    public boolean isWritable(MemberId to) {
        return context.network.link(this, to).filter(SimLink::isWritable).isPresent();
    }

    @Override
    public void close() {
        if (open) {
            open = false;
            process.remove(use, this);
            // Announce the orderly close to the peers, so that they do not take the closed port for a crash. The
            // announcements may be lost if the transport closes abruptly.
            for (SimProcess other : context.processes()) {
                if (!process.isClosingTransport() || random.chance(0.5)) {
                    other.channel(use).ifPresent(channel -> channel.goodbye(id()));
                }
            }
            context.network.remove(this);
            links.clear();
        }
    }

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        context.clock.after(delay(), () -> simThread.post(() -> done.complete(null)));
        return done;
    }

    @Override
    public String over() {
        return use.transport() + " " + use.group();
    }

    /** The name of the transport. */
    String path() {
        return use.transport();
    }

    @Override
    public Optional<LinkAuthenticator> guard() {
        return request.authenticator();
    }

    private void goodbye(MemberId peer) {
        Link link = links.get(peer);
        if (link != null) {
            link.wasConnected = false;
        }
    }

    // Establishing connections.

    private void redial(MemberId peer, Link link) {
        long wait = Math.min(request.probeNanos(), 100 * VirtualClock.MILLI) + delay();
        context.clock.after(wait, () -> dial(peer, link));
    }

    private void dial(MemberId peer, Link link) {
        if (!open
                || !process.runs()
                || links.get(peer) != link
                || context.network.link(this, peer).isPresent()) {
            return;
        }
        Optional<ConnectFailure> refusal = refusal(link.address, Optional.of(peer));
        if (refusal.isEmpty()) {
            link.complained = false;
            context.network.connect(this, channelAt(link.address).orElseThrow());
            return;
        }
        boolean closed = refusal.get() == ConnectFailure.NOBODY;
        boolean replaced = refusal.get() == ConnectFailure.OTHER_MEMBER
                && channelAt(link.address).orElseThrow().id().succeeds(peer);
        // A later incarnation proves that the earlier incarnation has ended, even if that one closed in an orderly way.
        if (link.wasConnected && closed || replaced && !link.succeeded) {
            link.wasConnected = false;
            link.succeeded = replaced;
            prove(peer, closed ? CrashEvidence.PORT_CLOSED : CrashEvidence.NEW_INCARNATION);
        }
        if (!link.complained) {
            link.complained = true;
            post(() -> handler.refused(link.address, refusal.get(), "dialling " + peer));
        }
        redial(peer, link);
    }

    /**
     * Reports crash evidence for a member to the handler. Fault injection also calls this for members that are alive.
     */
    void prove(MemberId peer, CrashEvidence evidence) {
        post(() -> {
            context.trace.add(context.clock.nowNanos(), () -> id() + " has evidence of " + peer + ": " + evidence);
            handler.crashed(peer, evidence);
        });
    }

    private Optional<SimChannel> channelAt(String address) {
        return context.at(address)
                .filter(process -> process.listens() && isOwnTransport(address))
                .flatMap(process -> process.channel(use));
    }

    /**
     * Returns true if the address belongs to this channel's transport. A port of another transport would not understand
     * the handshake.
     */
    private boolean isOwnTransport(String address) {
        return address.equals(SimContext.address(use.transport(), SimContext.nodeAt(address)));
    }

    private Optional<ConnectFailure> refusal(String address, Optional<MemberId> wanted) {
        return connectFailure(address)
                .or(() -> handshakeFailure(channelAt(address).orElseThrow(), wanted));
    }

    /**
     * Returns the reason why a connection to this address would fail, or empty if a channel of this group is reachable
     * there.
     */
    private Optional<ConnectFailure> connectFailure(String address) {
        String node = SimContext.nodeAt(address);
        Optional<SimProcess> target = context.at(address);
        MemberId there = new MemberId(node, 1);
        boolean cut = context.network.isCut(id(), there) || context.network.isCut(there, id());
        if (address.equals(SimContext.address(use.transport(), process.host()))) {
            return Optional.of(ConnectFailure.SELF);
        }
        Optional<ConnectFailure> blocked = context.network.blocked(process.name(), address);
        if (blocked.isPresent()) {
            return blocked;
        }
        if (cut && !Collections.disjoint(context.network.firewalled(), List.of(node, process.name()))) {
            return Optional.of(ConnectFailure.NOBODY);
        }
        if (cut
                || !isOwnTransport(address)
                || target.filter(p -> p.state() == SimProcess.State.SILENT).isPresent()) {
            return Optional.of(ConnectFailure.SILENT);
        }
        if (target.filter(p -> p.listens() && !p.closedTransports().contains(use.transport()))
                .isEmpty()) {
            return Optional.of(ConnectFailure.NOBODY);
        }
        return channelAt(address).isEmpty() ? Optional.of(ConnectFailure.NO_SUCH_GROUP) : Optional.empty();
    }

    private Optional<ConnectFailure> handshakeFailure(SimChannel peer, Optional<MemberId> wanted) {
        try {
            SimHandshake.of(this, peer);
        } catch (LinkAuthenticator.Denied e) {
            return Optional.of(ConnectFailure.DENIED);
        }
        boolean other = wanted.isPresent() && !peer.id().equals(wanted.get());
        return other ? Optional.of(ConnectFailure.OTHER_MEMBER) : Optional.empty();
    }

    @Override
    public void greet(String address) {
        context.network.wiretap().greets(id(), address);
        boolean[] answered = {false};
        Optional<ConnectFailure> failure = connectFailure(address);
        if (failure.isPresent()) {
            long timeoutNanos = failure.get() == ConnectFailure.SILENT ? context.dialTimeoutNanos : 0;
            context.clock.after(delay() + delay() + timeoutNanos, () -> answer(address, answered));
            return;
        }
        // A process is listening at the address. It responds when its thread runs the task, unless the timeout expires
        // first.
        SimChannel channel = channelAt(address).orElseThrow();
        context.clock.after(
                delay(),
                () -> channel.simThread.post(() -> context.clock.after(delay(), () -> answer(address, answered))));
        long patienceNanos =
                Math.max(SILENCE_NANOS, 3 * context.network.conditions().mostNanos());
        context.clock.after(patienceNanos, () -> {
            if (!answered[0]) {
                answered[0] = true;
                post(() -> handler.refused(address, ConnectFailure.SILENT, "no answer"));
            }
        });
    }

    private void answer(String address, boolean[] answered) {
        if (answered[0]) {
            return;
        }
        answered[0] = true;
        Optional<ConnectFailure> refusal = refusal(address, Optional.empty());
        if (refusal.isPresent()) {
            post(() -> handler.refused(address, refusal.get(), "greeting"));
        } else {
            MemberId found = channelAt(address).orElseThrow().id();
            post(() -> handler.greeted(address, found));
        }
    }

    @Override
    public Optional<byte[]> crashReport(byte[] content) {
        return Optional.of(SimCrashReporter.message(use, id(), content));
    }

    /** Passes another process's crash report to the handler. Returns false if this channel is closed. */
    boolean reported(MemberId dead, byte[] content) {
        post(() -> handler.reported(dead, content));
        return open;
    }

    /** Passes a frame directly to the handler, as if it had arrived over a link. */
    void inject(MemberId from, ByteBuffer frame) {
        post(() -> handler.frame(from, Slab.of(frame), 0, frame.capacity()));
    }

    /** Returns true if any outgoing link is up. */
    boolean isLinked() {
        return links.keySet().stream()
                .anyMatch(peer ->
                        context.network.link(this, peer).filter(SimLink::isUp).isPresent());
    }

    /** Disconnects this channel's outgoing links to the given address. */
    void reset(String address) {
        links.forEach((peer, link) -> {
            if (link.address.equals(address)) {
                context.network.disconnect(this, peer);
            }
        });
    }

    // Implementation of GroupThread.

    @Override
    public void execute(Runnable task) {
        // Tasks still run after the channel is closed.
        simThread.post(() -> {
            if (process.runs()) {
                task.run();
            }
        });
    }

    @Override
    public boolean isCurrent() {
        return simThread.isRunning();
    }

    @Override
    public long nowNanos() {
        return process.nowNanos();
    }

    @Override
    public void wakeAt(long nanos) {
        alarmAt = nanos;
        rearm();
    }

    /** Reschedules the timer, after the clock has jumped or a new deadline was requested. */
    void rearm() {
        long mine = ++alarm;
        if (alarmAt != Long.MAX_VALUE) {
            context.clock.at(
                    process.toSimTime(alarmAt),
                    () -> post(() -> {
                        if (mine == alarm) {
                            alarmAt = Long.MAX_VALUE;
                            handler.deadline(nowNanos());
                        }
                    }));
        }
    }

    // Calls from the network.

    @Override
    public MemberId id() {
        return request.self();
    }

    @Override
    public SimThread simThread() {
        return simThread;
    }

    @Override
    public void arrived(MemberId from, FrameInFlight frame) {
        ifOpen(() -> handler.frame(from, frame.slab(), frame.offset(), frame.length()));
        context.network.done(frame);
    }

    @Override
    public void linkUp(MemberId peer) {
        Link link = links.get(peer);
        if (link != null) {
            link.wasConnected = true;
            context.trace.add(context.clock.nowNanos(), () -> id() + " has a link to " + peer);
            ifOpen(() -> handler.linkUp(peer));
        }
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        Link link = links.get(peer);
        if (link != null) {
            context.trace.add(context.clock.nowNanos(), () -> id() + " has no link to " + peer + ": " + why);
            ifOpen(() -> handler.linkDown(peer, why));
            context.clock.after(delay(), () -> dial(peer, link));
        }
    }

    @Override
    public void gone(MemberId peer) {
        Link link = links.get(peer);
        if (link != null) {
            dial(peer, link);
        }
    }

    @Override
    public void inboundUp(MemberId peer) {
        ifOpen(() -> handler.inboundUp(peer));
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        ifOpen(() -> handler.inboundDown(peer, why));
    }

    @Override
    public void writable(MemberId peer) {
        ifOpen(() -> handler.writable(peer));
    }
}
