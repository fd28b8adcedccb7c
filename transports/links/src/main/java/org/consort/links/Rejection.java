package org.consort.links;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/**
 * The reason why this node refuses a link to a dialling node.
 *
 * @param self this node's identity in the group, if it has one and may reveal it to the dialling node
 * @param why a human-readable explanation
 */
public record Rejection(ConnectFailure refusal, Optional<MemberId> self, String why) {

    /** Returns the rejection for a group that this node is not in. */
    public static Rejection unknownGroup(String group) {
        return new Rejection(
                ConnectFailure.NO_SUCH_GROUP, Optional.empty(), "the node is not in group '" + group + "'");
    }

    /**
     * Returns the rejection for a dialling node that has failed authentication, or that has no security level in common
     * with this node.
     */
    public static Rejection denied() {
        return new Rejection(
                ConnectFailure.DENIED,
                Optional.empty(),
                "the node is in the group, but at another security level, or it does not trust the connecting node");
    }

    /** Returns the rejection for a valid request whose group's channel has closed in the meantime. */
    public static Rejection late() {
        return new Rejection(ConnectFailure.NO_SUCH_GROUP, Optional.empty(), "the node has left the group");
    }

    /** Returns the rejection for a group that already has too many links. */
    public static Rejection tooManyLinks(MemberId self) {
        return new Rejection(ConnectFailure.SILENT, Optional.of(self), "the group has too many links");
    }

    /** Returns the rejection for a dialling node that uses another major version of the wire format. */
    public static Rejection versions(String ours, String theirs) {
        return new Rejection(
                ConnectFailure.INCOMPATIBLE,
                Optional.empty(),
                "this node uses wire version " + ours + ", but the connecting node uses " + theirs);
    }

    /**
     * Checks the member identities in a request. Returns the rejection, or empty if the request is accepted.
     *
     * @param expected the member to which the dialling node wants a link; empty if it only asks which member listens
     *     here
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
