package org.consort.host.base.network;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.MemberId;

/**
 * One transport, as a member uses it: a channel, and the state of its links. A link, a death or a frame counts only on
 * the path that it belongs to: a member may be reachable over one path and not over another, and a closed port on one
 * proves nothing on the other. Group's thread.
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

    /** An address on this path. */
    public TransportAddress address(String there) {
        return new TransportAddress(transport, there);
    }

    /** Keeps a link to a node at this address. */
    public void connect(MemberId peer, String to) {
        if (!to.equals(wanted.put(peer, to))) {
            channel.connect(peer, to);
        }
    }

    /** The nodes that a link is kept to. */
    public List<MemberId> wanted() {
        return List.copyOf(wanted.keySet());
    }

    /** Gives up the link to a node. */
    public void disconnect(MemberId peer) {
        wanted.remove(peer);
        out.remove(peer);
        refusing.remove(peer);
        channel.disconnect(peer);
    }

    /** The link to a node came up or broke; false if this member has given it up in the meantime. */
    public boolean outgoing(MemberId peer, boolean up) {
        if (up && wanted.containsKey(peer)) {
            out.add(peer);
            refusing.remove(peer);
        } else {
            out.remove(peer);
        }
        return wanted.containsKey(peer);
    }

    /** The link from a node came up or broke. */
    public void incoming(MemberId peer, boolean up) {
        if (up) {
            in.add(peer);
            refusing.remove(peer);
        } else {
            in.remove(peer);
        }
    }

    /**
     * The port of a node refuses connections on this path. This is reported only once, so it is kept until this path is
     * the one that counts.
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

    /** Says goodbye; all links of this path are down from now on. */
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
}
