package org.consort.host.admission.policy;

import java.util.Set;

/**
 * Describes where else the group's state may be, apart from the nodes that have answered.
 *
 * @param nodes the names of the nodes that may have had the state and have not answered. A refused connection is not an
 *     answer, because a firewall can also refuse connections
 */
public record Unheard(Set<String> nodes, Set<Doubt> doubts) {

    /** Indicates that all relevant nodes have answered. */
    public static final Unheard NOBODY = new Unheard(Set.of(), Set.of());

    /** A reason to suspect that nodes whose names are unknown may have the group's state. */
    public enum Doubt {
        LAST_VIEW_LOST(
                true,
                "this node can't read its last view of the group (CONSORT-H410), so it does not know which nodes"
                        + " may have the group's state: it waits for members, and does not bootstrap a group"),
        TOO_FEW_NODES(
                true,
                "when as many nodes as bootstrap.quorum have met, and every address has answered, the node"
                        + " whose name sorts first bootstraps the group"),
        SILENT_SEED(
                false,
                "this node bootstraps the group once every other seed has answered that the group isn't"
                        + " there. A silent seed may have the group's state: start it, or repair the network"),
        UNKNOWN_MEMBERS(false, "this node bootstraps the group unless a member contacts it within bootstrap.delay.ms");

        /**
         * True if this doubt makes every node wait. If false, only a node that would bootstrap the group waits, because
         * a node with state has the names of all nodes that may have newer state.
         */
        final boolean concernsAll;

        final String why;

        Doubt(boolean concernsAll, String why) {
            this.concernsAll = concernsAll;
            this.why = why;
        }
    }
}
