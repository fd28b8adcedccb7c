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
 * The behaviour of a member in one {@link Phase}. A role has the parts that only it needs, its periodic work, its
 * reactions to link and protocol events, and the handlers for its own frames, which it registers with the
 * {@link FrameDispatcher}. The work that is the same in all phases is in {@link CommonWork}. Runs on the group's
 * thread.
 */
sealed interface Role permits Joining, Serving, Role.Ended {

    default void tick(long nowNanos) {}

    /** Called when the outgoing link to the given peer has come up. */
    default void linkUp(Peer to, long nowNanos) {}

    /** Called when an incoming link from another node has come up. */
    default void inboundUp(long nowNanos) {}

    /** Called when a node was reached at a dialled address. */
    default void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {}

    /** Called when the connection attempt to an address has failed. */
    default void refused(TransportAddress address, ChannelHandler.ConnectFailure refusal, String why, long nowNanos) {}

    /** Returns true if a block that the protocol delivers is to be applied. */
    default boolean applies(Block block, long firstIndex) {
        return true;
    }

    /** Called when the protocol has installed a view. */
    default void installed(View view) {}

    /** Called when the user has requested to leave the group. */
    default void leave() {}

    /**
     * The role of a member that has ended. It ignores all events, so a member that ends in the middle of its work skips
     * the rest.
     */
    record Ended() implements Role {}
}
