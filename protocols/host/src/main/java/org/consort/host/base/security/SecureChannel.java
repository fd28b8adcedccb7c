package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.GroupThread;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The security layer of one channel. It seals outgoing frames, opens incoming frames, and closes a link on which a
 * frame fails authentication. Runs on the channel's thread, unless a method is documented otherwise.
 *
 * <p>The {@link LinkPolicy} may change while links are up. A link that the policy no longer permits carries no further
 * frame, and is closed. A link that is permitted, but lacks the preferred level or secret, is replaced only after a
 * greeting (a trial handshake) has shown that the peer accepts the new handshake. So a peer that gets a new secret late
 * is not cut off.
 */
final class SecureChannel extends ForwardingChannelHandler implements Channel, KeyExchange.Listener {

    private static final Logger LOG = PlainTextLogger.of(SecureChannel.class);
    private static final String REVOKED = "this node no longer accepts the link's transport, security level or secret";

    private final GroupSecurity security;
    private final String transport;
    private final boolean verifiesNames;
    private final ChannelRequest request;
    private final Map<MemberId, Destination> destinations = new ConcurrentHashMap<>();
    private final Map<MemberId, SecureLink> outgoing = new ConcurrentHashMap<>();
    private final Map<MemberId, SecureLink> incoming = new ConcurrentHashMap<>();

    /**
     * The peers with which a trial handshake is in progress, by address. The results are not passed on to the next
     * handler.
     */
    private final Map<String, MemberId> probes = new HashMap<>();

    private final Frame sealed = new Frame();
    private final CipherBuffers buffers = new CipherBuffers();
    private byte[] scratch = new byte[0];
    private boolean warned;
    private boolean isClosed;
    private @Nullable Channel inner;

    /** @param transport the name of the transport */
    SecureChannel(
            GroupSecurity security,
            String transport,
            boolean verifiesNames,
            ChannelRequest request,
            ChannelHandler handler) {
        super(handler);
        this.security = security;
        this.transport = transport;
        this.verifiesNames = verifiesNames;
        this.request = request;
    }

    /** A peer to which the channel keeps a link, and the result of the last handshake with it. */
    private static final class Destination {
        String address = "";
        volatile Protection available = Protection.NONE;
        volatile boolean acceptsNone;
        volatile boolean hasDeniedProbe;
    }

    /** Sets the underlying channel that this channel secures. */
    SecureChannel over(Channel channel) {
        inner = channel;
        return this;
    }

    /** Returns the current policy for the links of this channel. May be called from any thread. */
    LinkPolicy policy() {
        return security.policy(transport, verifiesNames);
    }

    private Channel inner() {
        return Objects.requireNonNull(inner, "the channel is used before it is open");
    }

    // ---- handshakes

    @Override
    public void confirmed(MemberId peer, Protection protection, SecurityLevel peerMinimum) {
        Destination destination = destinations.get(peer);
        if (destination != null) {
            destination.available = protection;
            destination.acceptsNone = peerMinimum == SecurityLevel.NONE;
            destination.hasDeniedProbe = false;
        }
    }

    @Override
    public void outgoing(MemberId peer, Protection protection, byte[] key) {
        giveUp(peer);
        outgoing.put(peer, new SecureLink(peer, protection, key));
    }

    @Override
    public void incoming(MemberId peer, Protection protection, byte[] key) {
        incoming.put(peer, new SecureLink(peer, protection, key));
    }

    @Override
    public void linkUp(MemberId peer) {
        outgoing.computeIfAbsent(peer, SecureLink::unprotected);
        next.linkUp(peer);
    }

    @Override
    public void inboundUp(MemberId peer) {
        incoming.computeIfAbsent(peer, SecureLink::unprotected);
        next.inboundUp(peer);
    }

    // ---- changes of the policy

    /**
     * Schedules a check of all links against the current policy on the channel's thread. May be called from any thread.
     */
    void reconcileSoon() {
        try {
            thread().execute(this::reconcile);
        } catch (RejectedExecutionException transportClosed) {
            security.closed(this);
        }
    }

    private void reconcile() {
        LinkPolicy policy = policy();
        incoming.forEach((peer, link) -> {
            if (!link.isPermittedBy(policy)) {
                inner().cut(peer, REVOKED);
            }
        });
        destinations.forEach((peer, destination) -> {
            SecureLink link = outgoing.get(peer);
            if (link != null && !link.isPermittedBy(policy)) {
                redial(peer, destination, REVOKED);
            } else if (link == null || link.protection.equals(policy.preferred()) && !destination.acceptsNone) {
                destination.hasDeniedProbe = false;
            } else if (probes.putIfAbsent(destination.address, peer) == null) {
                inner().greet(destination.address);
            }
        });
    }

    @Override
    public void greeted(String address, MemberId peer) {
        if (probes.remove(address) == null) {
            next.greeted(address, peer);
            return;
        }
        Destination destination = destinations.get(peer);
        SecureLink link = outgoing.get(peer);
        if (destination != null && link != null && !link.protection.equals(destination.available)) {
            redial(peer, destination, "the link changes its security level or secret");
        }
    }

    @Override
    public void refused(String address, ConnectFailure failure, String why) {
        MemberId probed = probes.remove(address);
        if (probed == null) {
            next.refused(address, failure, why);
            return;
        }
        Destination destination = destinations.get(probed);
        if (destination != null) {
            destination.hasDeniedProbe = failure == ConnectFailure.DENIED;
        }
    }

    private void redial(MemberId peer, Destination destination, String why) {
        LOG.info("group={} transport={} member={} is dialled again: {}", request.group(), transport, peer, why);
        inner().disconnect(peer);
        inner().connect(peer, destination.address);
        linkDown(peer, why);
    }

    // ---- the status; may be called from any thread

    /** Returns the links that the current policy permits to carry frames. */
    Stream<SecurityStatus.Link> links() {
        LinkPolicy policy = policy();
        return Stream.concat(links(policy, true), links(policy, false));
    }

    private Stream<SecurityStatus.Link> links(LinkPolicy policy, boolean isOutgoing) {
        Stream.Builder<SecurityStatus.Link> all = Stream.builder();
        (isOutgoing ? outgoing : incoming).forEach((peer, link) -> {
            if (policy.permits(peer, link.protection)) {
                String secret = link.protection
                        .secret()
                        .flatMap(policy.keyring()::nameOf)
                        .orElse("");
                all.add(new SecurityStatus.Link(peer, transport, isOutgoing, link.protection.level(), secret));
            }
        });
        return all.build();
    }

    /** Returns the peers that still accepted level {@code none} at their last handshake with this node. */
    Stream<MemberId> unprotectedPeers() {
        return destinations.entrySet().stream()
                .filter(each -> each.getValue().acceptsNone)
                .map(Map.Entry::getKey);
    }

    /** Returns the names of the peers whose links can't be replaced, because these peers deny a new handshake. */
    Stream<String> denyingPeers() {
        return destinations.entrySet().stream()
                .filter(each -> each.getValue().hasDeniedProbe)
                .map(each -> each.getKey().name());
    }

    // ---- outgoing frames

    @Override
    public Offer offer(MemberId to, Frame frame) {
        SecureLink link = outgoing.get(to);
        if (link == null || !link.isPermittedBy(policy())) {
            return isClosed ? Offer.CLOSED : Offer.UNREACHABLE;
        }
        if (link.waiting != null) {
            return Offer.BUSY;
        }
        int length = frame.length();
        if (length > request.frameLimitBytes()) {
            // The size is checked before the frame is sealed, because a frame that has used up a counter value must be
            // sent.
            throw new IllegalArgumentException("a frame of " + length + " bytes; group '" + request.group()
                    + "' opened this channel for at most " + request.frameLimitBytes());
        }
        if (link.cipher == null) {
            return inner().offer(to, frame);
        }
        byte[] bytes = scratch(length + FrameCipher.TAG_BYTES);
        frame.writeTo(ByteBuffer.wrap(bytes));
        link.cipher.seal(bytes, length);
        Slab slab = buffers.acquire(length + FrameCipher.TAG_BYTES);
        slab.bytes().put(0, bytes, 0, length + FrameCipher.TAG_BYTES);
        Offer offer = send(to, slab, length + FrameCipher.TAG_BYTES);
        if (offer == Offer.BUSY) {
            // Keeps the sealed frame. A counter value is never used twice, so this frame must be the next one that is
            // sent.
            link.waiting = slab;
            link.waitingLength = length + FrameCipher.TAG_BYTES;
            return Offer.ACCEPTED;
        }
        slab.release();
        return offer;
    }

    private Offer send(MemberId to, Slab slab, int length) {
        Offer offer = inner().offer(to, sealed.clear().putRange(slab, 0, length));
        sealed.clear();
        return offer;
    }

    private void giveUp(MemberId to) {
        SecureLink link = outgoing.remove(to);
        if (link != null) {
            link.releaseWaiting();
        }
    }

    private byte[] scratch(int length) {
        if (scratch.length < length) {
            scratch = new byte[CipherBuffers.roomFor(length)];
        }
        return scratch;
    }

    @Override
    public GroupThread thread() {
        return inner().thread();
    }

    @Override
    public void connect(MemberId peer, String address) {
        destinations.computeIfAbsent(peer, unknown -> new Destination()).address = address;
        inner().connect(peer, address);
    }

    @Override
    public void greet(String address) {
        inner().greet(address);
    }

    @Override
    public void disconnect(MemberId peer) {
        destinations.remove(peer);
        giveUp(peer);
        inner().disconnect(peer);
    }

    @Override
    public void cut(MemberId peer, String why) {
        inner().cut(peer, why);
    }

    @Override
    public boolean isWritable(MemberId to) {
        SecureLink link = outgoing.get(to);
        return link != null && link.waiting == null && link.isPermittedBy(policy()) && inner().isWritable(to);
    }

    @Override
    public Optional<byte[]> crashReport(byte[] content) {
        if (content.length > REPORT_LIMIT_BYTES) {
            throw new IllegalArgumentException(
                    "a crash report of " + content.length + " bytes; at most " + REPORT_LIMIT_BYTES);
        }
        return inner().crashReport(SignedReport.sign(policy(), request.self(), content));
    }

    @Override
    public void close() {
        outgoing.values().forEach(SecureLink::releaseWaiting);
        outgoing.clear();
        incoming.clear();
        isClosed = true;
        security.closed(this);
        inner().close();
    }

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        return inner().releaseSlabs();
    }

    // ---- incoming frames

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        SecureLink link = incoming.get(from);
        if (link == null || !link.isPermittedBy(policy())) {
            return;
        }
        if (link.cipher == null) {
            next.frame(from, slab, offset, length);
            return;
        }
        byte[] bytes = scratch(length);
        slab.bytes().get(offset, bytes, 0, length);
        if (!link.cipher.open(bytes, length)) {
            // Either the frame was modified, or an earlier frame is missing. No later frame on this link can be opened
            // either.
            incoming.remove(from);
            security.countForgery();
            LOG.warn(
                    "CONSORT-H801 group={} a frame of {} bytes from {} failed authentication: the link is closed",
                    request.group(),
                    length,
                    from);
            inner().cut(from, "a frame from it failed authentication");
            return;
        }
        int frame = length - FrameCipher.TAG_BYTES;
        if (link.protection.level() == SecurityLevel.ENCRYPTED) {
            slab.bytes().put(offset, bytes, 0, frame);
        }
        next.frame(from, slab, offset, frame);
    }

    @Override
    public void opened(Channel channel) {
        security.opened(over(channel));
        next.opened(this);
    }

    @Override
    public void threadLost() {
        security.closed(this);
        next.threadLost();
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        giveUp(peer);
        next.linkDown(peer, why);
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        incoming.remove(peer);
        next.inboundDown(peer, why);
    }

    @Override
    public void writable(MemberId peer) {
        SecureLink link = outgoing.get(peer);
        Slab waiting = link == null ? null : link.waiting;
        if (link != null && waiting != null) {
            if (!link.isPermittedBy(policy()) || send(peer, waiting, link.waitingLength) == Offer.BUSY) {
                return;
            }
            link.releaseWaiting();
        }
        next.writable(peer);
    }

    @Override
    public void reported(MemberId peer, byte[] signed) {
        byte[] content;
        try {
            content = SignedReport.verify(policy(), peer, signed);
        } catch (LinkAuthenticator.Denied e) {
            security.countForgery();
            if (!warned) {
                // Logged only once, because anybody who can reach the port can cause this. The counter of forged frames
                // has the total.
                warned = true;
                LOG.warn(
                        "CONSORT-H802 group={} a report that {} has crashed is ignored: {}",
                        request.group(),
                        peer,
                        e.getMessage());
            }
            return;
        }
        next.reported(peer, content);
    }
}
