package org.consort.spi.transport;

import org.consort.MemberId;
import org.consort.spi.Slab;

/**
 * The callbacks through which a {@link Channel} passes frames and link events to its group. Every call is made on the
 * channel's thread, and never during a call of a channel method.
 *
 * <p>By default, each method does nothing.
 */
public interface ChannelHandler {

    /** Called first, when the channel has been opened. The calling thread is the channel's thread. */
    default void opened(Channel channel) {}

    /** Called when the outgoing link to the peer is up. */
    default void linkUp(MemberId peer) {}

    /** Called when the outgoing link to the peer is down. The channel tries to reconnect. */
    default void linkDown(MemberId peer, String why) {}

    /** Called when the incoming link from the peer is up. */
    default void inboundUp(MemberId peer) {}

    /** Called when the incoming link from the peer is down. The peer's most recent frames may be lost. */
    default void inboundDown(MemberId peer, String why) {}

    /**
     * Called when a frame has arrived. The slab is borrowed for the call. The handler may overwrite the frame's bytes,
     * for example to decrypt them in place.
     *
     * @param offset offset of the frame in the slab
     * @param length its length, at most the frame limit
     */
    default void frame(MemberId from, Slab slab, int offset, int length) {}

    /**
     * Marks the end of a batch: all frames of one or more reads were delivered, or a task has run. The handler should
     * now send its pending data.
     */
    default void burstEnd() {}

    /** Called when the link to the peer has room again after {@link Channel.Offer#BUSY}. */
    default void writable(MemberId peer) {}

    /** Called when there is evidence that the peer's process has ended; see {@link CrashEvidence}. */
    default void crashed(MemberId peer, CrashEvidence evidence) {}

    /**
     * Called when another process reports that the peer has crashed; see {@link Channel#crashReport}. A report may be
     * received more than once. If the transport has no certificates and the channel has no {@link LinkAuthenticator},
     * anybody who can reach the port can send a report.
     *
     * @param content the last content that the member passed to {@link Channel#crashReport}
     */
    default void reported(MemberId peer, byte[] content) {}

    /** Called when {@link Channel#greet} has found a node that is in this group, or wants to join it. */
    default void greeted(String address, MemberId peer) {}

    /**
     * Called when {@link Channel#greet} was refused, or when a member that was dialled has refused the link. The reason
     * is a message for operators.
     */
    default void refused(String address, ConnectFailure failure, String why) {}

    /** Called when the time that was set with {@link GroupThread#wakeAt} is reached. */
    default void deadline(long nowNanos) {}

    /** The reasons why an attempt to connect to a member of the group at some address can fail. */
    enum ConnectFailure {
        /** No process listens at the address. */
        NOBODY,
        /** The address did not respond in time, or there is no route to it. */
        SILENT,
        /** There is a node, but it is not in a group of this name. */
        NO_SUCH_GROUP,
        /** The member that answered is not the member that was dialled. */
        OTHER_MEMBER,
        /** The member at this address has the same name as this node. */
        SAME_NAME,
        /** The process at this address uses an incompatible wire version, or is not a Consort node. */
        INCOMPATIBLE,
        /** The address that was dialled belongs to this node itself. */
        SELF,
        /**
         * A node of the group answered, but it has a different security level, or one of the two nodes does not trust
         * the other.
         */
        DENIED,
        /** The address is invalid. This is an error in this node's configuration. */
        NO_ADDRESS
    }

    /**
     * Called when the channel's thread has been {@linkplain GroupThread#abandon abandoned}. This is the last call. It
     * is made from another thread, possibly in place of {@link #opened}. The channel must not be used any more, not
     * even closed, and its peers are not notified. The group may open a new channel.
     */
    default void threadLost() {}
}
