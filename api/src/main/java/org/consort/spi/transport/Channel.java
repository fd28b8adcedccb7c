package org.consort.spi.transport;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.spi.Frame;

/**
 * One group's endpoint on a transport. A channel manages the one-way links from this member to the other members, and
 * from the other members to this member.
 *
 * <p><b>Frames</b> from one member to another arrive whole, in order and at most once while a link is up. When a link
 * breaks, the last frames may be lost, and both ends are notified. A new link carries no frames of the old one.
 *
 * <p><b>Thread</b>: every method must be called on the channel's own thread, {@link #thread()}, which also makes all
 * calls of the handler. So there is no queue between the network and the handler.
 */
public interface Channel {

    /** Maximum size of the content of a {@link #crashReport}, in bytes. */
    int REPORT_LIMIT_BYTES = 2 * 1024;

    /** The outcome of an attempt to send a frame on the channel. */
    enum Offer {
        /** Accepted. The frame may still be lost, and then the link goes down. */
        ACCEPTED,
        /** The link's queue is full; {@link ChannelHandler#writable} is called when there is room. */
        BUSY,
        /** There is currently no link to the destination member. */
        UNREACHABLE,
        /** The channel is closed. */
        CLOSED
    }

    /** The thread that makes all calls of this channel's handler. */
    GroupThread thread();

    /**
     * Keeps an outgoing link to this member at this address. Dials at once, and reconnects whenever the link breaks,
     * until {@link #disconnect}. A new address for the same member replaces the old one.
     */
    void connect(MemberId peer, String address);

    /**
     * Dials an address once to find out which member listens there. {@link ChannelHandler#greeted} or
     * {@link ChannelHandler#refused} reports the result. Does not open a link.
     */
    void greet(String address);

    /**
     * Closes the outgoing link to this member, without a call of {@link ChannelHandler#linkDown}, and does not
     * reconnect.
     */
    void disconnect(MemberId peer);

    /**
     * Closes the link from this member, because the member has sent something that it must not send.
     * {@link ChannelHandler#inboundDown} follows, and the member can dial again.
     *
     * @param why the reason, as a message for operators
     */
    void cut(MemberId peer, String why);

    /**
     * Sends a frame over the outgoing link. The caller can reuse the frame when this returns. Frames are collected, and
     * sent when the handler returns from {@link ChannelHandler#burstEnd}, or sooner.
     *
     * @throws IllegalArgumentException if the frame is larger than the channel's limit
     */
    Offer offer(MemberId to, Frame frame);

    /** True if an offer to this member would now be accepted. */
    boolean isWritable(MemberId to);

    /**
     * Returns the message with which another process can report that this member has crashed. That process connects to
     * the address of another member over TCP, sends the message, and tries again until it receives a byte in return.
     * The receiving member's channel then calls {@link ChannelHandler#reported}. May be called from any thread.
     *
     * <p>A transport with certificates signs the message. A signed message is valid only as long as the member's
     * current certificate is trusted, so a long-running member has to get a new message from time to time.
     *
     * @param content at most {@link #REPORT_LIMIT_BYTES}; if the channel has a {@link LinkAuthenticator}, up to
     *     {@link LinkAuthenticator#TOKEN_LIMIT} more bytes are allowed for a proof
     * @return empty if the transport does not accept such messages
     * @throws IllegalArgumentException if the content is too long
     */
    default Optional<byte[]> crashReport(byte[] content) {
        return Optional.empty();
    }

    /** Sends a goodbye message to the peers, closes all links of the group, and makes no more calls of the handler. */
    void close();

    /**
     * Releases all slabs that the handler may also hold: the slabs in which frames were delivered, and the slabs that
     * are waiting to be sent. The channel continues, and uses other memory for later frames. A group calls this before
     * it moves to another channel's thread with the data that it has kept, because a slab may only be used by one
     * thread.
     *
     * @return completes on the channel's thread, never during the call, and in bounded time: a link that accepts no
     *     more bytes is closed
     */
    CompletableFuture<Void> releaseSlabs();
}
