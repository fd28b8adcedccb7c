package org.consort.host.admission.policy;

import java.util.Set;

/**
 * Where the group's state may be, apart from the nodes that have answered.
 *
 * @param nodes names of the nodes that may have had it. A refused connection is not an answer, because a firewall can
 *     refuse it too
 */
public record Unheard(Set<String> nodes, Set<Doubt> doubts) {

    /** All nodes that matter have answered. */
    public static final Unheard NOBODY = new Unheard(Set.of(), Set.of());

    /** Why nodes whose names are not known may have the state. */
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

        /** If false, it matters only to a bootstrap node: a node with state knows by name who may have newer state. */
        final boolean concernsAll;

        final String why;

        Doubt(boolean concernsAll, String why) {
            this.concernsAll = concernsAll;
            this.why = why;
        }
    }
}
