package org.consort.host.membership;

import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.context.MembershipListener;
import org.consort.host.log.Lineage;
import org.consort.host.peers.FailureDetector;
import org.consort.host.peers.FrameSender;
import org.consort.host.peers.Peer;
import org.consort.host.peers.Peers;
import org.consort.host.state.GroupState;
import org.consort.host.storage.LogStorage;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.Heartbeat;
import org.consort.host.wire.StateCopy;
import org.consort.spi.ByteWriter;

/** Sends heartbeats to all nodes that this member is linked with, unless other frames already show that it is alive. Group's thread. */
public final class Heartbeats implements MembershipListener {

    private static final int MEMBER_INTERVAL_FACTOR = 5;

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final FrameSender sender;
    private final FailureDetector detector;
    private final LogStorage storage;
    private final long intervalNanos;

    public Heartbeats(
            MemberContext context,
            GroupState state,
            Peers peers,
            FrameSender sender,
            FailureDetector detector,
            LogStorage storage) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.sender = sender;
        this.detector = detector;
        this.storage = storage;
        this.intervalNanos = context.settings().timing().heartbeatNanos();
    }

    public void tick(long nowNanos) {
        for (Peer peer : peers.all()) {
            // To a member, any frame is a sign of life. Other nodes need to know this member's view, and so does a
            // member now and then.
            boolean silent = nowNanos - peer.lastSentNanos() >= intervalNanos;
            boolean unsaid =
                    nowNanos - peer.lastHeartbeatNanos() >= (peer.isMember() ? MEMBER_INTERVAL_FACTOR : 1) * intervalNanos;
            if (peer.isOutboundUp() && (peer.isMember() && silent || unsaid)) {
                peer.heartbeatSent(nowNanos);
                if (peer.hasDeparted() || peer.isSuspected()) {
                    // It may have forgotten this member and closed its link to here. Without that link it can't answer.
                    ByteWriter address = new ByteWriter().putText(peer.path().address);
                    sender.send(peer.id, FrameKind.APPROACH, address, nowNanos);
                }
                sender.send(peer.id, FrameKind.HEARTBEAT, to(peer).write(new ByteWriter()), nowNanos);
            }
        }
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        sendNow();
    }

    /** Sends a heartbeat to all linked members immediately, since something changed that they wait for. */
    public void sendNow() {
        for (Peer peer : peers.members()) {
            if (peer.isOutboundUp()) {
                sender.send(peer.id, FrameKind.HEARTBEAT, to(peer).write(new ByteWriter()), context.now());
            }
        }
    }

    /** The heartbeat that this member sends to a peer. */
    public Heartbeat to(Peer peer) {
        if (context.phase() != Phase.MEMBER) {
            return Heartbeat.OF_JOINER;
        }
        View view = state.view();
        // Members that this one suspects don't count when two lines compare their sizes.
        long now = context.now();
        long gone = peers.members().stream()
                .filter(member -> member.hasCrashed() || detector.suspects(member, now))
                .count();

        Lineage lineage = state.lineage();
        long theirs = peer.viewLine() == view.line() ? peer.viewNumber() : 0;
        StateCopy.Side side = new StateCopy.Side(
                lineage.origin(),
                lineage.entries(),
                lineage.digestAt(view.number()),
                lineage.minorities(),
                view.number(),
                view.size() - (int) gone,
                view.oldest().ordinal());
        StateCopy own = state.describe();
        long epoch = storage.hasBegun() ? own.epoch() : own.epoch() - 1;
        return new Heartbeat(
                new StateCopy(
                        own.kind(), own.isDurable(), own.line(), epoch, own.index(), List.of(), Optional.of(side)),
                view.contains(peer.id),
                theirs,
                lineage.digestAt(theirs));
    }
}
