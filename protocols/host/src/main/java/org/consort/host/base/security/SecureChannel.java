package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.GroupThread;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security stage of one channel: seals outgoing frames, opens incoming ones, and closes a link on which a frame
 * fails authentication. On the channel's thread.
 */
final class SecureChannel extends ForwardingChannelHandler implements Channel, KeyExchange.Keys {

    private static final Logger LOG = LoggerFactory.getLogger(SecureChannel.class);

    private final ChannelRequest request;
    private final SecurityLevel level;
    private final Credentials credentials;
    private final Map<MemberId, SecureLink> outgoing = new HashMap<>();
    private final Map<MemberId, FrameCipher> incoming = new HashMap<>();
    private final Frame sealed = new Frame();
    private final CipherBuffers buffers = new CipherBuffers();
    private final Runnable forged;
    private byte[] scratch = new byte[0];
    private boolean warned;
    private @Nullable Channel inner;

    /** @param forged called when a frame fails authentication, or a crash report has no valid signature */
    SecureChannel(
            ChannelRequest request,
            SecurityLevel level,
            Credentials credentials,
            ChannelHandler handler,
            Runnable forged) {
        super(handler);
        this.request = request;
        this.level = level;
        this.credentials = credentials;
        this.forged = forged;
    }

    /** A link to a member: its cipher, and the one sealed frame that the link had no room for. */
    private static final class SecureLink {
        final FrameCipher cipher;

        @Nullable
        Slab waiting;

        int length;

        SecureLink(FrameCipher cipher) {
            this.cipher = cipher;
        }

        void drop() {
            Slab last = waiting;
            waiting = null;
            if (last != null) {
                last.release();
            }
        }
    }

    /** Sets the channel that this one secures. */
    SecureChannel over(Channel channel) {
        inner = channel;
        return this;
    }

    private Channel inner() {
        return Objects.requireNonNull(inner, "the channel is used before it is open");
    }

    // ---- the keys

    @Override
    public void outgoing(MemberId peer, byte[] key) {
        giveUp(peer);
        outgoing.put(peer, new SecureLink(cipher(key)));
    }

    @Override
    public void incoming(MemberId peer, byte[] key) {
        incoming.put(peer, cipher(key));
    }

    private FrameCipher cipher(byte[] key) {
        FrameCipher cipher = new FrameCipher(key, level.kind());
        Arrays.fill(key, (byte) 0);
        return cipher;
    }

    // ---- out

    @Override
    public Offer offer(MemberId to, Frame frame) {
        SecureLink link = outgoing.get(to);
        if (link == null) {
            return inner().offer(to, sealed.clear());
        }
        if (link.waiting != null) {
            return Offer.BUSY;
        }
        int length = frame.length();
        if (length > request.frameLimitBytes()) {
            // Checked before it is sealed: a frame that has a number must be sent.
            throw new IllegalArgumentException("a frame of " + length + " bytes; group '" + request.group()
                    + "' opened this channel for at most " + request.frameLimitBytes());
        }
        byte[] bytes = scratch(length + FrameCipher.TAG_BYTES);
        frame.writeTo(ByteBuffer.wrap(bytes));
        link.cipher.seal(bytes, length);
        Slab slab = buffers.acquire(length + FrameCipher.TAG_BYTES);
        slab.bytes().put(0, bytes, 0, length + FrameCipher.TAG_BYTES);
        Offer offer = send(to, slab, length + FrameCipher.TAG_BYTES);
        if (offer == Offer.BUSY) {
            // No number is used twice, so the frame that has it must be the next one sent.
            link.waiting = slab;
            link.length = length + FrameCipher.TAG_BYTES;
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
            link.drop();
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
        inner().connect(peer, address);
    }

    @Override
    public void greet(String address) {
        inner().greet(address);
    }

    @Override
    public void disconnect(MemberId peer) {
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
        return link != null && link.waiting == null && inner().isWritable(to);
    }

    @Override
    public Optional<byte[]> crashReport(byte[] content) {
        if (content.length > REPORT_LIMIT_BYTES) {
            throw new IllegalArgumentException(
                    "a crash report of " + content.length + " bytes; at most " + REPORT_LIMIT_BYTES);
        }
        return inner().crashReport(SignedReport.sign(credentials, request.self(), content));
    }

    @Override
    public void close() {
        outgoing.values().forEach(SecureLink::drop);
        outgoing.clear();
        inner().close();
    }

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        return inner().releaseSlabs();
    }

    // ---- in

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        FrameCipher cipher = incoming.get(from);
        if (cipher == null) {
            return;
        }
        byte[] bytes = scratch(length);
        slab.bytes().get(offset, bytes, 0, length);
        if (!cipher.open(bytes, length)) {
            // Either the frame was changed, or one before it is missing: nothing that follows can be opened.
            incoming.remove(from);
            forged.run();
            LOG.warn(
                    "CONSORT-H801 group={} a frame of {} bytes from {} failed authentication: the link is closed",
                    request.group(),
                    length,
                    from);
            inner().cut(from, "a frame from it failed authentication");
            return;
        }
        int frame = length - FrameCipher.TAG_BYTES;
        if (level.kind() == SecurityLevel.Kind.ENCRYPTED) {
            slab.bytes().put(offset, bytes, 0, frame);
        }
        next.frame(from, slab, offset, frame);
    }

    @Override
    public void opened(Channel channel) {
        next.opened(over(channel));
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
            if (send(peer, waiting, link.length) == Offer.BUSY) {
                return;
            }
            link.drop();
        }
        next.writable(peer);
    }

    @Override
    public void reported(MemberId peer, byte[] signed) {
        byte[] content;
        try {
            content = SignedReport.verify(credentials, peer, signed);
        } catch (LinkAuthenticator.Denied e) {
            forged.run();
            if (!warned) {
                // Once: anybody who can reach the port can cause this. The counter has the number.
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
