package org.consort.host;

import org.consort.View;
import org.consort.host.log.Lineage;
import org.consort.host.peers.Peer;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.Heartbeat;
import org.consort.spi.ByteWriter;

/** Sends heartbeats to all nodes that this member is linked with, unless other frames already show that it is alive. Group's thread. */
final class Heartbeats {

    private static final int SAID_FACTOR = 5;

    private final LocalMember local;
    private final long intervalNanos;

    Heartbeats(LocalMember local) {
        this.local = local;
        this.intervalNanos = local.host.settings().timing().heartbeatNanos();
    }

    void tick(long nowNanos) {
        for (Peer peer : local.peers.all()) {
            // To a member, any frame is a sign of life. Other nodes need to know this member's view, and so does a
            // member now and then.
            boolean silent = nowNanos - peer.lastSentNanos >= intervalNanos;
            boolean unsaid = nowNanos - peer.lastHeartbeatNanos >= (peer.member ? SAID_FACTOR : 1) * intervalNanos;
            if (peer.outUp && (peer.member && silent || unsaid)) {
                peer.lastHeartbeatNanos = nowNanos;
                if (peer.departed || peer.toldSuspect) {
                    // It may have forgotten this member and closed its link to here. Without that link it can't answer.
                    ByteWriter address = new ByteWriter().putText(peer.path.address);
                    local.sender.send(peer.id, FrameKind.APPROACH, address, nowNanos);
                }
                local.sender.send(peer.id, FrameKind.HEARTBEAT, to(peer).write(new ByteWriter()), nowNanos);
            }
        }
    }

    /** Sends a heartbeat to all linked members immediately, since something changed that they wait for. */
    void hasten() {
        for (Peer peer : local.peers.members()) {
            if (peer.outUp) {
                local.sender.send(peer.id, FrameKind.HEARTBEAT, to(peer).write(new ByteWriter()), local.now());
            }
        }
    }

    /** The heartbeat that this member sends to a peer. */
    Heartbeat to(Peer peer) {
        if (local.phase() != LocalMember.Phase.MEMBER) {
            return Heartbeat.ofJoiner();
        }
        View view = local.view();
        // Members that this one takes for gone don't count when two lines compare their sizes.
        long now = local.now();
        long gone = local.peers.members().stream()
                .filter(member -> member.crashed || local.suspicions.suspects(member, now))
                .count();
        return Heartbeat.of(
                        view,
                        local.applier.lastIndex(),
                        local.membership.stalled().isEmpty()
                                && local.membership.excluded().isEmpty(),
                        view.contains(peer.id))
                .with(historyFor(peer, view))
                .inEpoch(local.storage.hasBegun() ? local.epochs.number() : local.epochs.number() - 1)
                .inContactWith(view.size() - (int) gone);
    }

    private Heartbeat.History historyFor(Peer peer, View view) {
        Lineage lineage = local.applier.lineage();
        long theirs = peer.toldLine == view.line() ? peer.toldNumber : 0;
        return new Heartbeat.History(
                lineage.origin(),
                lineage.entries(),
                lineage.digestAt(view.number()),
                lineage.minorities(),
                theirs,
                lineage.digestAt(theirs));
    }
}
