package org.consort.junit;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.CrashEvidence;
import org.jspecify.annotations.Nullable;

/**
 * A one-way link from one member to another. The link is up whenever the network allows the members to connect. Used
 * only on the network's event loop.
 */
final class InProcessLink {

    private static final int QUEUE_LIMIT_BYTES = 8 << 20;

    private final InProcessChannel from;
    private final MemberId peer;
    private final String address;

    /** The channel at the other end of the link, or null while the link is not up. */
    private @Nullable InProcessChannel to;

    /**
     * True once the sender has been notified that the link is up. The notification is an event in the sender's queue.
     */
    private boolean isAnnounced;

    private long queuedBytes;
    private boolean isFull;
    private boolean isClosed;
    private boolean isRefusalReported;
    private boolean isReplacementReported;

    /**
     * True if a closed port would be evidence of a crash, because the link was up and the peer has not announced an
     * orderly close since.
     */
    private boolean expectsPeer;

    InProcessLink(InProcessChannel from, MemberId peer, String address) {
        this.from = from;
        this.peer = peer;
        this.address = address;
    }

    String address() {
        return address;
    }

    void update() {
        Optional<ConnectFailure> failure = from.failureAt(address);
        Optional<InProcessChannel> there = failure.isEmpty() ? from.channelAt(address) : Optional.empty();
        if (!there.equals(Optional.ofNullable(to))) {
            breakDown("the member can't be reached");
        }
        if (to != null || there.filter(InProcessChannel::isPaused).isPresent()) {
            return;
        }
        if (there.isPresent() && there.get().id().equals(peer)) {
            establish(there.get());
        } else {
            refuse(failure.orElse(ConnectFailure.OTHER_MEMBER), there.map(InProcessChannel::id));
        }
    }

    private void establish(InProcessChannel other) {
        to = other;
        expectsPeer = true;
        isRefusalReported = false;
        other.post(handler -> handler.inboundUp(from.id()));
        notifySender(handler -> {
            isAnnounced = true;
            handler.linkUp(peer);
        });
    }

    private void refuse(ConnectFailure failure, Optional<MemberId> other) {
        if (failure == ConnectFailure.NOBODY && expectsPeer) {
            expectsPeer = false;
            notifySender(handler -> handler.crashed(peer, CrashEvidence.PORT_CLOSED));
        } else if (!isReplacementReported
                && other.filter(id -> id.succeeds(peer)).isPresent()) {
            isReplacementReported = true;
            notifySender(handler -> handler.crashed(peer, CrashEvidence.NEW_INCARNATION));
        }
        if (!isRefusalReported) {
            isRefusalReported = true;
            notifySender(handler -> handler.refused(address, failure, "dialling " + peer));
        }
    }

    void breakDown(String why) {
        InProcessChannel other = to;
        if (other == null) {
            return;
        }
        to = null;
        isAnnounced = false;
        other.post(handler -> handler.inboundDown(from.id(), why));
        notifySender(handler -> {
            isAnnounced = false;
            handler.linkDown(peer, why);
        });
    }

    void goodbye() {
        expectsPeer = false;
    }

    void close() {
        isClosed = true;
        breakDown("the member has closed the link");
    }

    boolean isWritable() {
        return to != null && isAnnounced && !isFull;
    }

    Offer offer(Frame frame) {
        InProcessChannel other = to;
        if (other == null || !isAnnounced) {
            return Offer.UNREACHABLE;
        } else if (isFull) {
            return Offer.BUSY;
        }
        int length = frame.length();
        ByteBuffer bytes = ByteBuffer.allocate(length);
        frame.writeTo(bytes);
        Slab slab = Slab.of(bytes.clear());
        queuedBytes += length;
        isFull = queuedBytes >= QUEUE_LIMIT_BYTES;
        other.post(handler -> {
            dequeued(length);
            handler.frame(from.id(), slab, 0, length);
            slab.release();
        });
        return Offer.ACCEPTED;
    }

    private void dequeued(int length) {
        queuedBytes -= length;
        if (isFull && queuedBytes <= QUEUE_LIMIT_BYTES / 2) {
            isFull = false;
            notifySender(handler -> handler.writable(peer));
        }
    }

    private void notifySender(Consumer<ChannelHandler> event) {
        from.post(handler -> {
            if (!isClosed) {
                event.accept(handler);
            }
        });
    }
}
