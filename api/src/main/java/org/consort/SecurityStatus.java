package org.consort;

import java.util.List;

/**
 * The security settings of one node for a group, and the actual protection of its links. Security is local
 * configuration, so other members may report other values. Immutable.
 *
 * @param level the setting {@code security}
 * @param minimum the weakest level that this node accepts: {@code security.transition} if it is set, and otherwise
 *     {@code security}
 * @param isProtected whether a node needs a secret to take part in the group. It is false while this node, or a member
 *     that it has connected to, accepts {@link SecurityLevel#NONE}
 * @param secrets the names of the secrets that this node accepts. The node uses the first secret for the connections
 *     that it opens
 * @param links the links that are up, sorted by peer
 */
@Provisional
public record SecurityStatus(
        SecurityLevel level, SecurityLevel minimum, boolean isProtected, List<String> secrets, List<Link> links) {

    /** Copies the lists. */
    public SecurityStatus {
        secrets = List.copyOf(secrets);
        links = List.copyOf(links);
    }

    /**
     * A one-way link between this node and a peer.
     *
     * @param transport the name of the transport, for example {@code tcp}
     * @param isOutgoing whether this node has opened the link, and sends on it
     * @param secret the name that the link's secret has in this node's secrets file; empty at
     *     {@link SecurityLevel#NONE}
     */
    public record Link(MemberId peer, String transport, boolean isOutgoing, SecurityLevel level, String secret) {}
}
