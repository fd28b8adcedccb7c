package org.consort;

/**
 * Receives the events of a group. The group's callback thread, named {@code consort-GROUP-callbacks}, makes all calls,
 * one at a time, in log order. The group borrows that thread from a pool while it has callbacks. So each call sees the
 * effects of the earlier ones, but must not rely on their thread-local variables.
 *
 * <p>A slow listener delays later callbacks, but never heartbeats or views. When too many callbacks are queued,
 * submissions fail with {@code BUSY} until the listener has caught up. If a listener makes no progress at all, its node
 * leaves the group. A listener must not wait for a future of the group or its models; see {@link Group}.
 */
public interface GroupListener {

    /**
     * Whether this listener wants messages. Must always return the same value; it is called when the listener is
     * registered. If no listener wants messages, the group does not copy them. A listener that only needs views and
     * stacks should therefore return false.
     */
    default boolean wantsMessages() {
        return true;
    }

    /**
     * A message was delivered. A node that receives the group's state when it joins or rejoins does not get the
     * messages that were ordered before that state, and {@link #onGap} reports that. If you need every message, keep
     * the data in a model such as the database: it is part of that state.
     */
    default void onMessage(Message message) {}

    /**
     * The next messages do not continue the earlier ones. Either this node has skipped a part of the log, because it
     * has received the group's state or has read a snapshot, or it now follows another {@linkplain View#timeline
     * timeline} of the group's history. A listener that derives data from messages has to get that data again by other
     * means.
     *
     * <p>Called after the last message before the gap, and before the first message or view after it. A node's first
     * join usually begins with a gap, and a join that restarts can have several. Between two calls, a listener gets
     * every {@link Delivery#ATOMIC} message. Messages of other levels that were sent while the node was not in the view
     * do not count as a gap. Only listeners that {@linkplain #wantsMessages want messages} are called.
     *
     * @param afterIndex the log index up to which this node has delivered messages; 0 if it has delivered none
     * @param toIndex the log index after which it continues. The skipped entries need not include a message. In another
     *     timeline, this index can be lower than {@code afterIndex}
     */
    default void onGap(long afterIndex, long toIndex) {}

    /** A view was installed. */
    default void onView(View view) {}

    /**
     * The state of this node in the group has changed, or its description has. For example, an active member reports a
     * failing disk here.
     *
     * @param why see {@link Group#stateDetail}
     */
    default void onState(Group.State state, String why) {}

    /**
     * The log continues in a new epoch with another stack. This happens at the same position of the log at every
     * member.
     */
    default void onStack(ProtocolStack stack, long epoch) {}

    /**
     * Deliveries have resumed on this node after a change of the stack. Follows {@link #onStack}, unless the change was
     * forced.
     *
     * @param pause the longest time between two deliveries, from the proposal of the change until now
     */
    @Provisional
    default void onStackPause(ProtocolStack stack, long epoch, java.time.Duration pause) {}

    /**
     * This node has started or stopped suspecting a member. A member is suspected when it is silent or makes no
     * progress. The suspicion may be wrong, and other members may not share it. Only the next view is authoritative.
     * Called soon after the event, at no defined position of the log.
     *
     * @param why the reason, as a message for operators
     */
    default void onSuspicion(MemberId member, boolean suspected, String why) {}

    /**
     * This node has given up state that the group may lack, for example because it was on the losing side of a
     * partition. The state is on disk, in a rescue file. That is a {@linkplain GroupAdmin#backup backup} of all models,
     * unless its name has {@code .partial}. It has no messages that only listeners received.
     *
     * @param file the rescue file
     * @param index the last entry that it includes
     */
    default void onDivergence(java.nio.file.Path file, long index) {}
}
