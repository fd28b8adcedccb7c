package org.consort.host.kernel.membership;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.kernel.peers.Peer;

/**
 * An immutable copy of what this member knows about another node. {@link Peer} defines the components.
 *
 * @param viewNumber the number of the last view that the node has reported; 0 if none
 */
public record PeerSummary(
        MemberId id,
        NetworkPath path,
        boolean isMember,
        boolean isOutboundUp,
        boolean isInboundUp,
        boolean isGone,
        boolean isSuspected,
        boolean isAlive,
        long viewTimeline,
        long viewNumber,
        long receivedFrames,
        Optional<CrashReport> crashReport) {

    static PeerSummary of(Peer peer) {
        return new PeerSummary(
                peer.id,
                peer.path(),
                peer.isMember(),
                peer.isOutboundUp(),
                peer.isInboundUp(),
                peer.isGone(),
                peer.isSuspected(),
                peer.isAlive(),
                peer.viewTimeline(),
                peer.viewNumber(),
                peer.receivedFrames(),
                Optional.ofNullable(peer.crashReport()));
    }
}
