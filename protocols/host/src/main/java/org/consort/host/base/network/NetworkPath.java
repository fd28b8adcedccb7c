package org.consort.host.base.network;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.MemberId;

/**
 * One transport as a member uses it: an open channel, and the state of the channel's links. Link events, evidence of a
 * crash and frames apply only to the path on which they occur. A member may be reachable over one path and not over
 * another, and a closed port on one path proves nothing about the other. Runs on the group's thread.
 */
public final class NetworkPath {

    public final String transport;
    public final String address;
    public final CrossThreadChannel channel;
    private final Map<MemberId, String> wanted = new HashMap<>();
    private final Set<MemberId> out = new HashSet<>();
    private final Set<MemberId> in = new HashSet<>();
    private final Set<MemberId> refusing = new HashSet<>();
    private boolean closed;

    /**
     * Creates a path over an open channel.
     *
     * @param transport name of the transport
     * @param address this node's address on it
     */
    public NetworkPath(String transport, String address, CrossThreadChannel channel) {
        this.transport = transport;
        this.address = address;
        this.channel = channel;
    }

    /** Returns the given address, qualified with this path's transport. */
    public TransportAddress address(String there) {
        return new TransportAddress(transport, there);
    }

    /** Opens a link to a node at the given address, and keeps it open until {@code disconnect} is called. */
    public void connect(MemberId peer, String to) {
        if (!to.equals(wanted.put(peer, to))) {
            channel.connect(peer, to);
        }
    }

    /** Returns the nodes to which this member keeps a link on this path. */
    public List<MemberId> wanted() {
        return List.copyOf(wanted.keySet());
    }

    /** Closes the link to a node, and stops reconnecting. */
    public void disconnect(MemberId peer) {
        wanted.remove(peer);
        out.remove(peer);
        refusing.remove(peer);
        channel.disconnect(peer);
    }

    /**
     * Records that the outgoing link to a node has come up or broken. Returns false if this member has disconnected
     * from the node in the meantime.
     */
    public boolean outgoing(MemberId peer, boolean up) {
        if (up && wanted.containsKey(peer)) {
            out.add(peer);
            refusing.remove(peer);
        } else {
            out.remove(peer);
        }
        return wanted.containsKey(peer);
    }

    /** Records that the incoming link from a node has come up or broken. */
    public void incoming(MemberId peer, boolean up) {
        if (up) {
            in.add(peer);
            refusing.remove(peer);
        } else {
            in.remove(peer);
        }
    }

    /**
     * Records that a node's port refuses connections on this path. The transport reports that only once, so it is
     * remembered for the time when the group starts to use this path.
     */
    public void refusedBy(MemberId peer) {
        refusing.add(peer);
    }

    public boolean leadsTo(MemberId peer) {
        return out.contains(peer);
    }

    public boolean leadsFrom(MemberId peer) {
        return in.contains(peer);
    }

    public boolean isRefusedBy(MemberId peer) {
        return refusing.contains(peer);
    }

    public boolean isOpen() {
        return !closed;
    }

    /** Closes the channel gracefully. All links of this path are down from now on. */
    public void close() {
        if (!closed) {
            closed = true;
            out.clear();
            in.clear();
            wanted.clear();
            channel.close();
        }
    }

    @Override
    public String toString() {
        return transport + "@" + address;
    }

    public boolean isClosed() {
        return closed;
    }
}
