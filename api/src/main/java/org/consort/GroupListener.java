package org.consort;

/**
 * Receives the events of a group. Each group has one callback thread, named {@code consort-GROUP-callbacks}. It makes all these calls, one at a time,
 * in the order of the log. A slow listener delays later callbacks, which the statistics show, but never heartbeats or views. When too many callbacks
 * wait, members answer BUSY until the listener has caught up. If it makes no progress at all, its node leaves the group. This happens, for example,
 * if a listener waits for a future of the group or its models, see {@link Group}.
 */
public interface GroupListener {

    /**
     * Whether this listener wants messages. Must always return the same value; it is called when the listener is registered. If no listener
     * wants messages, the group does not copy them. So a listener that only needs views and stacks should return false.
     */
    default boolean hearsMessages() {
        return true;
    }

    /**
     * A message was delivered. A node that joins or rejoins does not get the messages that were ordered before the state that it receives. If you
     * need every message, keep the data in a model such as the database: it is part of that state.
     */
    default void onMessage(Message message) {}

    /** A view was installed. */
    default void onView(View view) {}

    /**
     * The state of this node in the group has changed, or an active member has something else to report, for example that its disk fails.
     *
     * @param why see {@link Group#stateDetail}
     */
    default void onState(Group.State state, String why) {}

    /** The log continues in a new epoch with another stack. This happens at the same position of the log at every member. */
    default void onStack(ProtocolStack stack, long epoch) {}

    /**
     * This node suspects that a member has failed, because nothing comes from it or it makes no progress; or it no longer suspects that. The
     * suspicion may be wrong, and other members may not share it. What the members agree on is the next view. Called soon after the event, at no
     * defined position of the log.
     *
     * @param why the reason, as a message for operators
     */
    default void onSuspicion(MemberId member, boolean suspected, String why) {}

    /**
     * This node was on the losing side of a partition. The entries that only that side had ordered were written to a file, and are no longer part of
     * the log.
     *
     * @param file the divergence file
     * @param entries how many entries it holds
     */
    default void onDivergence(java.nio.file.Path file, long entries) {}
}
