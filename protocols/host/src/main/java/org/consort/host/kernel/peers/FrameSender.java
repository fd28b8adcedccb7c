package org.consort.host.kernel.peers;

import java.nio.ByteBuffer;
import org.consort.MemberId;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.Chunk;
import org.consort.host.base.wire.FrameKind;
import org.consort.spi.ByteWriter;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel.Offer;

/**
 * Sends frames to peers, and records when each peer was last sent a frame. The host's own frames that a full link does
 * not accept wait in the peer's {@link Outbox}. They are sent before anything else once there is room, and are retried
 * at each tick. Runs on the group's thread.
 */
public final class FrameSender {

    private final Peers peers;
    private final long timeoutNanos;
    private final Frame frame = new Frame();
    private boolean isClosed;
    private boolean hasSentAfterClose;

    /** @param timeoutNanos how long a frame may wait for room before it is dropped */
    public FrameSender(Peers peers, long timeoutNanos) {
        this.peers = peers;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Sends a host frame of the given kind. Returns true if the link has accepted it, or if it is queued until the link
     * has room.
     */
    public boolean send(MemberId to, int kind, ByteWriter body, long nowNanos) {
        hasSentAfterClose |= isClosed;
        Peer peer = peers.find(to);
        Offer offer = peer == null || flush(peer, nowNanos) ? offer(to, kind, body.buffer(), nowNanos) : Offer.BUSY;
        if (offer == Offer.BUSY && peer != null) {
            peer.outbox.put(new Outbox.QueuedFrame(kind, body.toBytes(), nowNanos + timeoutNanos));
            return true;
        }
        return offer == Offer.ACCEPTED;
    }

    /** Sends a chunk of a state transfer. Returns false if it was not accepted, and has to be sent again. */
    public boolean chunk(MemberId to, long transfer, Chunk chunk, long nowNanos) {
        hasSentAfterClose |= isClosed;
        Peer peer = peers.find(to);
        if (peer != null && !flush(peer, nowNanos)) {
            return false;
        }
        frame.clear().putByte(FrameKind.CHUNK).putInt(0);
        frame.putLong(transfer).putLong(chunk.offset()).putLong(chunk.end());
        frame.putLong(chunk.snapshotBytes()).putInt(chunk.followed());
        Slab slab = Slab.of(chunk.bytes().slice());
        frame.putRange(slab, 0, chunk.bytes().remaining());
        boolean passed = recordIfSent(to, peers.pathTo(to).channel.offer(to, frame), nowNanos);
        frame.clear();
        slab.release();
        return passed;
    }

    /**
     * Sends a protocol's frame on its network path. The few queued host frames are sent first, because a busy protocol
     * would otherwise starve them.
     */
    public Offer protocol(MemberId to, NetworkPath path, Frame filled, long nowNanos) {
        Peer peer = peers.find(to);
        if (peer == null || peer.path() != path) {
            return path.channel.offer(to, filled);
        }
        if (!flush(peer, nowNanos)) {
            return Offer.BUSY;
        }
        Offer offer = path.channel.offer(to, filled);
        recordIfSent(to, offer, nowNanos);
        return offer;
    }

    /**
     * Sends a frame of direct messages, after any queued host frames. Returns false if it was not accepted, and has to
     * be sent again.
     */
    public boolean direct(MemberId to, Frame filled, long nowNanos) {
        hasSentAfterClose |= isClosed;
        return protocol(to, peers.pathTo(to), filled, nowNanos) == Offer.ACCEPTED;
    }

    /**
     * Sends the frames in a peer's outbox, and drops expired frames. Returns true if the outbox is empty afterwards.
     */
    public boolean flush(Peer peer, long nowNanos) {
        while (!peer.outbox.isEmpty()) {
            Outbox.QueuedFrame late = peer.outbox.first().orElseThrow();
            boolean expired = late.untilNanos() <= nowNanos;
            if (!expired && offer(peer.id, late.kind(), ByteBuffer.wrap(late.body()), nowNanos) == Offer.BUSY) {
                return false;
            }
            peer.outbox.remove(late);
        }
        return true;
    }

    /**
     * Retries the queued frames of all peers, because a link may become writable without a notification. Called at
     * every tick.
     */
    public void tick(long nowNanos) {
        peers.all().forEach(peer -> flush(peer, nowNanos));
    }

    /** Sends a host frame to all other members of the view whose links are up. */
    public void toMembers(int kind, ByteWriter body, long nowNanos) {
        for (Peer peer : peers.all()) {
            if (peer.isMember() && peer.isOutboundUp()) {
                send(peer.id, kind, body, nowNanos);
            }
        }
    }

    /** Records that the member has ended, and is closing its channels. */
    public void close() {
        isClosed = true;
    }

    /** Returns true if the host has tried to send after {@link #close}, which is a bug. */
    public boolean hasSentAfterClose() {
        return hasSentAfterClose;
    }

    private Offer offer(MemberId to, int kind, ByteBuffer body, long nowNanos) {
        frame.clear().putByte(kind).putInt(0).putCopy(body);
        Offer offer = peers.pathTo(to).channel.offer(to, frame);
        recordIfSent(to, offer, nowNanos);
        return offer;
    }

    private boolean recordIfSent(MemberId to, Offer offer, long nowNanos) {
        if (offer != Offer.ACCEPTED) {
            return false;
        }
        Peer peer = peers.find(to);
        if (peer != null) {
            peer.frameSent(nowNanos);
        }
        return true;
    }
}
