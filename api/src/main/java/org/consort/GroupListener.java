package org.consort;

/**
 * Receives the events of a group. The group's callback thread, named {@code consort-GROUP-callbacks}, makes all calls,
 * one at a time, in log order. The group borrows that thread from a pool while it has callbacks. So each call sees the
 * effects of the earlier ones, but must not rely on thread-local variables that an earlier call has set.
 *
 * <p>A slow listener delays later callbacks, but never heartbeats or views. When too many callbacks are queued,
 * submissions wait until the listener has caught up. If a listener makes no progress at all, its node leaves the group.
 * A listener must not wait for a future of the group or its models; see {@link Group}.
 */
public interface GroupListener {

    /**
     * Returns true if this listener wants to receive messages. The method must always return the same value; it is
     * called when the listener is registered. If no listener wants messages, the group does not copy them. A listener
     * that only needs views and stacks should therefore return false.
     */
    default boolean wantsMessages() {
        return true;
    }

    /**
     * Called when a message is delivered. A node that receives the group's state when it joins or rejoins does not get
     * the messages that were ordered before that state; {@link #onGap} reports this gap. If you need every message,
     * keep the data in a model such as the database, because models are part of the transferred state.
     */
    default void onMessage(Message message) {}

    /**
     * Called when there is a gap between the messages delivered so far and the next messages. Either this node has
     * skipped a part of the log, because it has received the group's state or has read a snapshot, or it now follows
     * another {@linkplain View#timeline timeline} of the group's history. A listener that derives data from messages
     * has to get that data again by other means.
     *
     * <p>Called after the last message before the gap, and before the first message or view after it. A node's first
     * join usually begins with a gap, and a join that restarts can have several. Between two calls of this method, a
     * listener gets every {@link Delivery#ATOMIC} message. Messages of other levels that were sent while the node was
     * not in the view do not count as a gap. Only listeners that {@linkplain #wantsMessages want messages} are called.
     *
     * @param afterIndex the log index up to which this node has delivered messages; 0 if it has delivered none
     * @param toIndex the log index after which delivery continues. The skipped entries need not include a message. In
     *     another timeline, this index can be lower than {@code afterIndex}
     */
    default void onGap(long afterIndex, long toIndex) {}

    /** Called when a new membership view has been installed. */
    default void onView(View view) {}

    /**
     * Called when the state of this node in the group, or the description of that state, has changed. For example, an
     * active member reports a failing disk through this method.
     *
     * @param why see {@link Group#stateDetail}
     */
    default void onState(Group.State state, String why) {}

    /**
     * Called when the log continues in a new epoch with another stack. This happens at the same position of the log at
     * every member.
     */
    default void onStack(ProtocolStack stack, long epoch) {}

    /**
     * Called when deliveries have resumed on this node after a change of the stack. Follows {@link #onStack}, unless
     * the change was forced.
     *
     * @param pause the longest time between two deliveries, from the proposal of the change until now
     */
    @Provisional
    default void onStackPause(ProtocolStack stack, long epoch, java.time.Duration pause) {}

    /**
     * Called when this node has started or stopped suspecting a member. A member is suspected when it is silent or
     * makes no progress. The suspicion may be wrong, and other members may not share it. Only the next view is
     * authoritative. Called soon after the event, at no defined position of the log.
     *
     * @param why the reason, as a message for operators
     */
    default void onSuspicion(MemberId member, boolean suspected, String why) {}

    /**
     * Called when this node has discarded state that the group may lack, for example because it was on the losing side
     * of a partition. The discarded state has been saved in a rescue file. The file is a {@linkplain GroupAdmin#backup
     * backup} of all models, unless its name contains {@code .partial}. It does not contain messages that were only
     * delivered to listeners.
     *
     * @param file the rescue file
     * @param index the index of the last entry that the file includes
     */
    default void onDivergence(java.nio.file.Path file, long index) {}
}
