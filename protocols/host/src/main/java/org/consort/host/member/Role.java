package org.consort.host.member;

import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.peers.Peer;
import org.consort.spi.protocol.Block;
import org.consort.spi.transport.ChannelHandler;

/**
 * What a member does in one {@link Phase}: the parts that only it needs, its periodic work, its reaction to links and
 * to its protocol, and the frames that only it handles. A role registers those with the {@link FrameDispatcher}. What
 * is the same in all phases is in {@link CommonWork}. Group's thread.
 */
sealed interface Role permits Joining, Serving, Role.Ended {

    default void tick(long nowNanos) {}

    /** The link to this node is up. */
    default void linkUp(Peer to, long nowNanos) {}

    /** A link from another node is up. */
    default void inboundUp(long nowNanos) {}

    /** A node was reached at an address. */
    default void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {}

    /** No node was reached at an address. */
    default void refused(TransportAddress address, ChannelHandler.ConnectFailure refusal, String why, long nowNanos) {}

    /** Whether a block that the protocol delivers is to be applied. */
    default boolean applies(Block block, long firstIndex) {
        return true;
    }

    /** The protocol has installed a view. */
    default void installed(View view) {}

    /** The user leaves the group. */
    default void leave() {}

    /** A member that has ended in the middle of its work does none of the rest. */
    record Ended() implements Role {}
}
