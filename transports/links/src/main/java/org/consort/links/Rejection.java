package org.consort.links;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/**
 * Why a dialling node gets no link.
 *
 * @param self this node's member of the group, if there is one and the dialling node may know it
 * @param why a human-readable explanation
 */
public record Rejection(ConnectFailure refusal, Optional<MemberId> self, String why) {

    /** This node is not in that group. */
    public static Rejection unknownGroup(String group) {
        return new Rejection(
                ConnectFailure.NO_SUCH_GROUP, Optional.empty(), "the node is not in group '" + group + "'");
    }

    /** The dialling node has failed authentication, or the two nodes accept no common security level. */
    public static Rejection denied() {
        return new Rejection(
                ConnectFailure.DENIED,
                Optional.empty(),
                "the node is in the group, but at another security level, or it does not trust the connecting node");
    }

    /** The request was accepted, but the group's channel has closed meanwhile. */
    public static Rejection late() {
        return new Rejection(ConnectFailure.NO_SUCH_GROUP, Optional.empty(), "the node has left the group");
    }

    /** The group has too many links. */
    public static Rejection tooManyLinks(MemberId self) {
        return new Rejection(ConnectFailure.SILENT, Optional.of(self), "the group has too many links");
    }

    /** The dialling node uses another major version of the wire format. */
    public static Rejection versions(String ours, String theirs) {
        return new Rejection(
                ConnectFailure.INCOMPATIBLE,
                Optional.empty(),
                "this node uses wire version " + ours + ", but the connecting node uses " + theirs);
    }

    /**
     * Checks a request; empty if it is accepted.
     *
     * @param expected the member that it wants a link to; empty if it only asks which member is here
     */
    public static Optional<Rejection> checkIdentity(MemberId self, MemberId from, Optional<MemberId> expected) {
        if (from.equals(self)) {
            return Optional.of(
                    new Rejection(ConnectFailure.SELF, Optional.of(self), "this is the connecting node itself"));
        }
        if (from.name().equals(self.name())) {
            return Optional.of(new Rejection(
                    ConnectFailure.SAME_NAME,
                    Optional.of(self),
                    "another node in this group has the name '" + self.name() + "'; give each node a unique name"));
        }
        return expected.filter(wanted -> !wanted.equals(self))
                .map(wanted -> new Rejection(ConnectFailure.OTHER_MEMBER, Optional.of(self), "this is " + self));
    }
}
