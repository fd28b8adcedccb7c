package org.consort.host.kernel.context;

import java.util.List;
import org.consort.View;

/**
 * Receives the changes of this member's view and epoch, after they were applied to the group's state. Group's thread.
 * Listeners are called in the order in which they subscribed.
 */
public interface MembershipListener {

    /** Why another epoch began. */
    enum Cause {
        /** The members voted for a stack on the same network path. */
        VOTED,
        /** The members voted for a stack on another network path. */
        MIGRATED,
        /** This member continues alone, in a new view, without a vote. */
        FORCED
    }

    /** This node has caught up with the log, and asks its sponsor to admit it. */
    default void caughtUp() {}

    /** This member is in its first view, and its protocol has started. */
    default void joined(View view) {}

    /**
     * The protocol has installed another view.
     *
     * @param lost names of the members of {@code before} that were removed without having asked to leave
     */
    default void viewInstalled(View view, View before, List<String> lost) {}

    /** The protocol of the next epoch has started in this view. */
    default void epochBegan(View view, Cause cause) {}

    /** The next version of the protocol has replaced its stand-in, in the same epoch. */
    default void protocolReplaced(View view) {}
}
