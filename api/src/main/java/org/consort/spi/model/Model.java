package org.consort.spi.model;

import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.VersionLevel;

/**
 * The instance of a model for one group on one node, created by {@link org.consort.Node#join}. It provides the API
 * object that users hold, and creates the state machine for each incarnation of the member. A live node that was
 * declared dead rejoins as another member with the group's state. The model should hide this from its users as far as
 * possible.
 *
 * <p>Users' registrations stay in effect: each new machine applies them from the first entry that this node has not
 * reported yet. While the node has no machine in the group, submissions fail with
 * {@link org.consort.Outcome.Reason#NOT_A_MEMBER}.
 *
 * <p>A model never waits for room. If a method of an API that is an interface returns a future that has already failed
 * with {@code BUSY} or {@code NOT_A_MEMBER}, the host makes the caller wait, and calls the method again with the same
 * arguments; see {@link org.consort.GroupSpi#waitForRoom}.
 *
 * <p>The model's bundle may be updated while the group runs. The machine of the new version then restores the state
 * that the old one has saved, and receives none of the old machine's objects. If the type of the API is an interface,
 * users keep the objects that they have. The host repeats their registrations with the new version's API, if they were
 * made by methods that return a {@link org.consort.Registration}. The object that users hold also implements the other
 * public interfaces of the API object that come from the same bundle as {@link ModelFactory#type}.
 */
public interface Model {

    /**
     * Returns the object that users get from {@link org.consort.Group#get}. It must always be the same object, from
     * before the first machine is created until after the last machine has stopped. May be called from any thread.
     */
    Object api();

    /**
     * Creates the state machine for a new incarnation of the member. It starts with an empty state, and then adopts the
     * group's state, or takes part in bootstrapping a new group. The previous machine, if any, has stopped, and its
     * pending tasks must not change the new state. Called on the group's thread of the new incarnation.
     *
     * @param context the machine's own context: after the end of the incarnation it rejects submissions, and drops
     *     answers, timers and tasks for the group's thread
     */
    StateMachine machine(StateMachineContext context);

    /**
     * Passes a map that all versions of this model share at this node. Use it for local data that must survive a bundle
     * update, even if the member is excluded meanwhile. Called once, before any registration or state machine.
     *
     * @param shared no value may refer to a class of the model's bundle
     */
    default void attach(ConcurrentMap<String, Object> shared) {}

    /**
     * Detaches this version from its users for a bundle update, and returns the results that API methods keep returning
     * until the next version starts. During that time, registrations are saved for the next version. All other calls
     * are rejected with {@link org.consort.Outcome.Reason#BUSY}.
     *
     * @return the results by method name. A {@code void} method that has an entry does nothing. No result may refer to
     *     a class of the bundle that is being updated
     */
    default Map<String, Object> detach() {
        return Map.of();
    }

    /**
     * Returns the failure to report for a request that was made before this node has joined the group for the first
     * time.
     */
    static <T> Outcome.NotExecuted<T> notJoined(Group group) {
        if (group.state() == Group.State.ACTIVE
                && group.status().versions().stream().anyMatch(each -> each.level() == VersionLevel.NONE)) {
            return new Outcome.NotExecuted<>(
                    Outcome.Reason.NOT_A_MEMBER,
                    "a model that was added to the group starts when you run 'consort versions raise'");
        }
        String text = group.state() == Group.State.LEFT
                ? "this node is not in group '%s' (%s): join again"
                : "this node has not joined group '%s' yet (%s): wait for it with group.joined().join() before the first request";
        return new Outcome.NotExecuted<>(
                Outcome.Reason.NOT_A_MEMBER, text.formatted(group.name(), group.stateDetail()));
    }
}
