package org.consort.host.kernel.membership;

import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.Chunk;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.spi.ByteWriter;

/**
 * A restricted facade over the other nodes, for the components that handle joins, merges and recoveries. They can read
 * summaries, request links and send frames, but can't change a node's role or the evidence of its failure. Used on the
 * group's thread.
 */
public final class PeerLinks {

    private final Peers peers;
    private final FrameSender sender;

    public PeerLinks(Peers peers, FrameSender sender) {
        this.peers = peers;
        this.sender = sender;
    }

    /** Returns a summary of the given node, or empty if this member does not know it. */
    public Optional<PeerSummary> find(MemberId id) {
        return Optional.ofNullable(peers.find(id)).map(PeerSummary::of);
    }

    /** Returns true if the node is unknown, has crashed or refuses connections. */
    public boolean isGone(MemberId id) {
        return find(id).map(PeerSummary::isGone).orElse(true);
    }

    /** See {@link Peers#pathTo}. */
    public NetworkPath pathTo(MemberId id) {
        return peers.pathTo(id);
    }

    /** Keeps a link to a node until the given time. A member of the view keeps its current network path. */
    public PeerSummary keepUntil(MemberId id, NetworkPath path, String address, long untilNanos) {
        return PeerSummary.of(peers.keepUntil(id, path, address, untilNanos));
    }

    /** Keeps the link to a node, at its known address, until the given time. */
    public void extend(MemberId id, long untilNanos) {
        peers.keepUntil(id, pathTo(id), "", untilNanos);
    }

    /** See {@link FrameSender#send}. */
    public boolean send(MemberId to, int kind, ByteWriter body, long nowNanos) {
        return sender.send(to, kind, body, nowNanos);
    }

    /** Returns the nodes to which the outgoing link is up. */
    public List<PeerSummary> linked() {
        return peers.all().stream()
                .filter(Peer::isOutboundUp)
                .map(PeerSummary::of)
                .toList();
    }

    /** See {@link FrameSender#chunk}. */
    public boolean sendChunk(MemberId to, long transfer, Chunk chunk, long nowNanos) {
        return sender.chunk(to, transfer, chunk, nowNanos);
    }
}
