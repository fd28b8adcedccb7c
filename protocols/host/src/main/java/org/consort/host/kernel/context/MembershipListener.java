package org.consort.host.kernel.context;

import java.util.List;
import org.consort.View;

/**
 * Is notified of the changes of this member's view and epoch, after they were applied to the group's state. Listeners
 * are called on the group's thread, in the order in which they subscribed.
 */
public interface MembershipListener {

    /** The reason why a new epoch has begun. */
    enum Cause {
        /** The members have voted for a new stack that keeps the network path. */
        VOTED,
        /** The members have voted for a new stack on another network path. */
        MIGRATED,
        /** The group was forced, and this member continues alone in a new view, without a vote. */
        FORCED
    }

    /** Called when this node has caught up with the log, and is about to ask its sponsor to admit it. */
    default void caughtUp() {}

    /** Called when this member has entered its first view, and its protocol has started. */
    default void joined(View view) {}

    /**
     * Called when the protocol has installed a new view.
     *
     * @param lost names of the members of {@code before} that were removed without having asked to leave
     */
    default void viewInstalled(View view, View before, List<String> lost) {}

    /** Called when the protocol of the next epoch has started in the given view. */
    default void epochBegan(View view, Cause cause) {}

    /** Called when a new version of the protocol has replaced its stand-in, within the same epoch. */
    default void protocolReplaced(View view) {}
}
