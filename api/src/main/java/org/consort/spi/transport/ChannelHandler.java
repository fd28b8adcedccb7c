package org.consort.spi.transport;

import org.consort.MemberId;
import org.consort.spi.Slab;

/**
 * The group's side of a {@link Channel}. Every call is made on the channel's thread, and none during a call of a
 * channel method.
 *
 * <p>By default, each method does nothing.
 */
public interface ChannelHandler {

    /** The first call: the channel is open, and this is its thread. */
    default void opened(Channel channel) {}

    /** The outgoing link to this member is up. */
    default void linkUp(MemberId peer) {}

    /** The outgoing link to this member is down. The channel is reconnecting. */
    default void linkDown(MemberId peer, String why) {}

    /** The link from this member to this node is up. */
    default void inboundUp(MemberId peer) {}

    /** The link from this member to this node is down. The member's last frames may be lost. */
    default void inboundDown(MemberId peer, String why) {}

    /**
     * A frame has arrived. The slab is borrowed for the call. The handler may overwrite the frame's bytes, for example
     * to decrypt them in place.
     *
     * @param offset offset of the frame in the slab
     * @param length its length, at most the frame limit
     */
    default void frame(MemberId from, Slab slab, int offset, int length) {}

    /**
     * Marks the end of a batch: all frames of one read were delivered, or a task has run. The handler should now send
     * its pending data.
     */
    default void burstEnd() {}

    /** The link has room again after {@link Channel.Offer#BUSY}. */
    default void writable(MemberId peer) {}

    /** There is evidence that a process has ended, see {@link CrashEvidence}. */
    default void crashed(MemberId peer, CrashEvidence evidence) {}

    /**
     * Another process reports that this member has ended, see {@link Channel#crashReport}. Reports may come more than
     * once. If neither the transport has certificates nor the channel a {@link LinkAuthenticator}, anybody who can
     * reach the port can send them.
     *
     * @param content the last content that the member passed to {@link Channel#crashReport}
     */
    default void reported(MemberId peer, byte[] content) {}

    /** {@link Channel#greet} has found a node that is in this group, or wants to join it. */
    default void greeted(String address, MemberId peer) {}

    /**
     * {@link Channel#greet} was refused, or the member that was dialled has refused the link. The reason is a message
     * for operators.
     */
    default void refused(String address, ConnectFailure failure, String why) {}

    /** The time that was set with {@link GroupThread#wakeAt} is reached. */
    default void deadline(long nowNanos) {}

    /** Why there is no member of the group at an address. */
    enum ConnectFailure {
        /** Nothing listens there. */
        NOBODY,
        /** No answer in time, or no route. */
        SILENT,
        /** There is a node, but it is not in a group of this name. */
        NO_SUCH_GROUP,
        /** A different member answers than the one that was dialled. */
        OTHER_MEMBER,
        /** The member at this address has the same name as this node. */
        SAME_NAME,
        /** The process at this address uses an incompatible wire version, or is not a Consort node. */
        INCOMPATIBLE,
        /** This is the address of this node. */
        SELF,
        /**
         * A node of the group is there, but with another security level, or one of the two nodes does not trust the
         * other.
         */
        DENIED,
        /** The address is invalid. This is an error in this node's configuration. */
        NO_ADDRESS
    }

    /**
     * The channel's thread was {@linkplain GroupThread#abandon abandoned}. This last call comes from another thread,
     * possibly in place of {@link #opened}. The channel must not be used any more, not even closed, and its peers are
     * not told. The group may open another one.
     */
    default void threadLost() {}
}
