package org.consort.host.member;

import java.util.List;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.join.Joiner;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.peers.Peer;
import org.consort.spi.protocol.Block;
import org.consort.spi.transport.ChannelHandler;

/**
 * The base class of the roles that a member has before its first view. All of them record what heartbeats reveal about
 * other nodes, for the next round of the search.
 */
abstract sealed class Joining implements Role {
    final Parts parts;

    /** @param routes the frame routes of the phases in which the member has this role */
    private Joining(Parts parts, FrameDispatcher.Routes routes) {
        this.parts = parts;
        routes.fromPeer(FrameKind.HEARTBEAT, (from, in, now) -> {
            Heartbeat heartbeat = Heartbeat.read(in);
            parts.cleanup.onHeartbeat(from, heartbeat);
            parts.logs.onHeartbeat(from.id, heartbeat, now);
            parts.joiner.onHeartbeat(from.id, from.path(), from.address(), heartbeat, now);
        });
    }

    /** Takes the next step towards the view, if one is due. */
    abstract void proceed(long nowNanos);

    @Override
    public void tick(long nowNanos) {
        // Even before it is a member, a node with a log sends snapshots to nodes whose logs are too old.
        parts.sponsor.tick(nowNanos);
        proceed(nowNanos);
    }

    @Override
    public void linkUp(Peer to, long nowNanos) {
        proceed(nowNanos);
    }

    @Override
    public void inboundUp(long nowNanos) {
        proceed(nowNanos);
    }

    @Override
    public void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        parts.joiner.greeted(path, address, id, nowNanos);
    }

    @Override
    public void refused(TransportAddress address, ChannelHandler.ConnectFailure refusal, String why, long nowNanos) {
        parts.joiner.connectFailed(address, refusal, why, nowNanos);
    }

    @Override
    public void leave() {
        parts.context.requestLeave();
        parts.context.finish(End.LEFT, "left before joining");
    }

    /** The role of a member that waits while other threads read the node's files. */
    static final class Reading extends Joining {
        Reading(Parts parts, FrameDispatcher frames) {
            super(parts, frames.in(Phase.READING));
        }

        @Override
        void proceed(long nowNanos) {}
    }

    /** The role of a member that searches for the group at its seeds. */
    static sealed class Searching extends Joining {
        Searching(Parts parts, FrameDispatcher frames) {
            this(parts, frames.in(Phase.SEARCHING));
        }

        private Searching(Parts parts, FrameDispatcher.Routes routes) {
            super(parts, routes);
            routes.fromAnyNode(
                    FrameKind.JOIN_RESPONSE,
                    f -> parts.joiner.answered(f.from(), JoinResponse.read(f.body()), f.nowNanos()));
        }

        @Override
        void proceed(long nowNanos) {
            parts.joiner.search(nowNanos);
        }
    }

    /**
     * The role of a member that follows the log with the protocol that it has resumed from disk. It also searches for
     * the group, because the group may have moved, or may no longer be durable.
     */
    static final class Recovering extends Searching {
        Recovering(Parts parts, FrameDispatcher frames) {
            super(parts, frames.in(Phase.RECOVERING));
        }

        @Override
        public boolean applies(Block block, long firstIndex) {
            return block.level() == Delivery.ATOMIC && parts.recovery.replays(firstIndex + block.entries() - 1);
        }

        @Override
        public void installed(View view) {
            if (parts.recovery.replays(view.index())) {
                parts.sponsor.viewInstalled(view, parts.state.view(), List.of());
                parts.recovery.installed(view);
            }
        }
    }

    /** The role of a member that receives the group's state from another node. */
    static final class Receiving extends Joining {
        Receiving(Parts parts, FrameDispatcher frames) {
            this(parts, frames.in(Phase.RECEIVING, Phase.REPLACING));
        }

        private Receiving(Parts parts, FrameDispatcher.Routes routes) {
            super(parts, routes);
            Joiner joiner = parts.joiner;
            routes.fromAnyNode(
                    FrameKind.BEGIN, f -> joiner.receiverFrom(f.from()).ifPresent(r -> r.begin(f.body())));
            routes.fromAnyNode(
                    FrameKind.CHUNK, f -> joiner.receiverFrom(f.from()).ifPresent(r -> r.chunk(f.body(), f.slab())));
            routes.fromAnyNode(
                    FrameKind.ENDED, f -> joiner.receiverFrom(f.from()).ifPresent(r -> r.ended(f.body())));
        }

        @Override
        void proceed(long nowNanos) {
            parts.joiner.receiver().ifPresent(receiver -> receiver.tick(nowNanos));
        }
    }
}
