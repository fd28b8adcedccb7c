package org.consort.host.member;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.host.admission.join.Joiner;
import org.consort.host.base.network.FrameOrigin;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.durable.recovery.Replicas;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.membership.ProtocolDriver;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;

/**
 * Routes each incoming frame to the protocol instance of its epoch, or to the component that handles its
 * {@link FrameKind} in the member's current phase. Runs on the group's thread.
 */
final class FrameDispatcher {

    /** A received host frame. Its body and slab are only borrowed for the call to the handler. */
    record Received(MemberId from, NetworkPath path, ByteReader body, Slab slab, long nowNanos) {}

    /** Handles the frames of a node that this member is connected to. */
    interface PeerHandler {
        void handle(Peer from, ByteReader body, long nowNanos);
    }

    private final MemberContext context;
    private final Peers peers;
    private final ProtocolDriver driver;
    private final GroupState state;
    private final Replicas replicas;
    private final Joiner joiner;
    private final Map<Integer, Map<Phase, Consumer<Received>>> handlers = new HashMap<>();

    FrameDispatcher(
            MemberContext context,
            Peers peers,
            ProtocolDriver driver,
            GroupState state,
            Replicas replicas,
            Joiner joiner) {
        this.context = context;
        this.peers = peers;
        this.driver = driver;
        this.state = state;
        this.replicas = replicas;
        this.joiner = joiner;
    }

    /**
     * Returns the object with which handlers are registered for the given phases. A frame is ignored in a phase that
     * has no handler for its kind.
     */
    Routes in(Phase... phases) {
        return new Routes(List.of(phases));
    }

    /** Registers frame handlers that apply while the member is in one of the given phases. */
    final class Routes {
        private final List<Phase> phases;

        private Routes(List<Phase> phases) {
            this.phases = phases;
        }

        /** Registers a handler that accepts frames of the given kind from any node. */
        void fromAnyNode(int kind, Consumer<Received> handler) {
            phases.forEach(phase -> handlers.computeIfAbsent(kind, same -> new EnumMap<>(Phase.class))
                    .put(phase, handler));
        }

        /**
         * Registers a handler that accepts frames of the given kind only from known peers. Frames from other nodes are
         * ignored.
         */
        void fromPeer(int kind, PeerHandler handler) {
            fromAnyNode(kind, frame -> {
                Peer peer = peers.find(frame.from());
                if (peer != null) {
                    handler.handle(peer, frame.body(), frame.nowNanos());
                }
            });
        }
    }

    /**
     * Dispatches a complete frame, including its header.
     *
     * @throws MalformedException if the frame is invalid
     */
    void dispatch(MemberId from, NetworkPath path, Slab slab, int offset, int length) {
        Peer peer = peers.find(from);
        boolean isRefused = replicas.isRefused(from);
        if (peer != null && !isRefused) {
            peer.frameReceived();
        }
        if (length < FrameKind.HEADER) {
            throw new MalformedException("a frame of " + length + " bytes");
        }
        int kind = slab.bytes().get(offset) & 0xff;
        if (isRefused && kind != FrameKind.LOG_ANNOUNCEMENT) {
            return;
        }
        int body = offset + FrameKind.HEADER;
        if (kind != FrameKind.HEARTBEAT && kind != FrameKind.MEMBER_REPORT) {
            context.markActive();
        }
        if (kind == FrameKind.PROTOCOL) {
            protocolFrame(
                    new FrameOrigin(from, slab.bytes().getInt(offset + 1), path),
                    slab,
                    body,
                    length - FrameKind.HEADER);
            return;
        }
        Consumer<Received> handler = handlers.getOrDefault(kind, Map.of()).get(context.phase());
        if (handler != null) {
            handler.accept(new Received(
                    from, path, new ByteReader(slab, body, length - FrameKind.HEADER), slab, context.now()));
        } else if (peer != null && !handlers.containsKey(kind)) {
            throw new MalformedException("frame kind " + kind + " is unknown");
        }
    }

    private void protocolFrame(FrameOrigin frame, Slab slab, int offset, int length) {
        if (state.hasProtocol()) {
            if (!state.isDurable() || isHeard(frame.from())) {
                driver.frame(frame, slab, offset, length);
            }
        } else {
            joiner.receiver().ifPresent(coming -> coming.onEarlyFrame(frame, slab, offset, length));
        }
    }

    /**
     * Returns true if a durable group's protocol accepts a frame from the given node now. A restarted node that is not
     * a member yet drops frames while its callbacks lag behind, like a joiner. It also drops them while its log is too
     * long, because unlike a member, it can't throttle the writes for its snapshot.
     */
    private boolean isHeard(MemberId from) {
        Peer peer = peers.find(from);
        return peer != null && (peer.isMember() || peer.wasMember())
                || replicas.hears(from, context.now())
                        && (context.isServing()
                                || !context.executors().callbacks().lag() && !state.isLogTooLong());
    }
}
