package org.consort.spi.model;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The services that the host offers to a model's state machine during one incarnation of the member. All methods may be
 * called from any thread, and none blocks. After the end of the incarnation, submissions are rejected, and answers,
 * timers and tasks for the group's thread are dropped. Tasks for worker threads and for the callback thread still run.
 */
@ProviderType
public interface StateMachineContext {

    /** The API object of the group. It is the same for all incarnations. */
    Group group();

    /**
     * Submits an entry for this model. See {@link Group#submit}.
     *
     * @param payload copied before the call returns
     * @return completes on the callback thread, never exceptionally. The value is the read-only response of this
     *     member's state machine, and is empty if there is none. {@link org.consort.spi.ValueFuture} turns such a
     *     future into one for users
     */
    CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level);

    /**
     * Submits an entry that nobody waits for, such as the release of a lock. The host retries until the entry is in the
     * log or the incarnation has ended, even across an update of the model's bundle. Later submissions may overtake it.
     *
     * @param payload copied before the call returns
     */
    void submitUntilOrdered(ByteBuffer payload);

    /**
     * Returns the index up to which this member has applied the log, for all models. Call it only in
     * {@link StateMachine#viewChanged}.
     */
    long appliedIndex();

    /**
     * Returns the value of this node's monotonic clock, like {@link System#nanoTime}. The value must not affect the
     * replicated state directly; to use it, submit it in a log entry.
     */
    long nanoTime();

    /**
     * Returns the value of this node's wall clock, in milliseconds since 1970. The value must not affect the replicated
     * state directly; to use it, submit it in a log entry.
     */
    long wallClockMillis();

    /**
     * Calls back when this member has applied everything that the group had acknowledged at any member before this
     * call. What the machine reads from its state during the callback is linearizable. See {@link Group#readPoint} for
     * the outcomes. While the machine is being replaced by an update, the request fails with
     * {@link Outcome.Reason#BUSY}.
     *
     * @param then called exactly once. A success is reported on the group's thread. A failure is reported on the
     *     callback thread, or immediately on the calling thread
     */
    void readPoint(Consumer<Outcome<Receipt>> then);

    /**
     * Submits this member's answer to a vote that an entry of the log has opened. {@link StateMachine#tallied} reports
     * the answers to all members, in one or several tallies. After a view change the host submits the answer again,
     * until it is in the log. An answer is ignored if this member is not in its first view yet: a member that replays
     * the log to join was not asked.
     *
     * @param voteId index of the entry that opened the vote
     * @param answer at most {@link org.consort.spi.protocol.Tally#ANSWER_LIMIT} bytes, copied. A member that has no
     *     answer must abstain with an empty answer, so that the tally need not wait for it
     */
    void answer(long voteId, ByteBuffer answer);

    /** Runs a task that may block on one of the group's worker threads. Use this for calls of user code. */
    void work(Runnable task);

    /**
     * Runs a task on the callback thread, after all earlier callbacks.
     *
     * @return false if this node has left the group and its callback thread has ended: the task will not run
     */
    boolean callback(Runnable task);

    /**
     * Runs a task that completes a caller's future. The task runs on the callback thread or, if the callback thread has
     * ended, immediately on the calling thread.
     */
    default void complete(Runnable task) {
        if (!callback(task)) {
            task.run();
        }
    }

    /**
     * Creates a future for a user, to be completed through {@link #complete}. It and its dependent futures throw
     * {@link IllegalStateException} if a callback waits for them, because that would deadlock.
     */
    <T> CompletableFuture<T> future();

    /**
     * Returns true if this node's setting {@code security.operators} allows a member to change what the group runs. The
     * setting is local, so the result must not affect the replicated state directly; submit it as this member's answer
     * to a vote instead.
     */
    default boolean isOperator(String member) {
        return group().spi().isOperator(member);
    }

    /** How much memory this model may use. */
    MemoryBudget memory();

    /** Runs a task on the group's thread. */
    void execute(Runnable task);

    /** Calls {@link StateMachine#alarm} with this token after this delay. */
    void callAfter(long delayNanos, long token);

    /**
     * Makes a member leave the group and rejoin under a new incarnation, with the group's state. A member may eject
     * itself at any time. It then leaves immediately, and the delay before it rejoins grows with each ejection. To
     * remove another member, the machines of all members must call this at the same position of the log. The ejected
     * member leaves when it reaches that position, and is treated as failed if it does not leave.
     *
     * <p>The last member of a view is not ejected, because no other member has the state. {@link Group#stateDetail}
     * reports this.
     *
     * @param why the reason, as a message for operators
     * @return false if this incarnation has ended
     */
    boolean eject(MemberId member, String why);

    /**
     * Reports a condition of this model at this node. The condition is visible in {@link Group#status} when the call
     * returns, so a condition that is raised in the first {@link StateMachine#viewChanged} is visible before the node
     * is active. If there are many conditions of one kind, the status shows the first three, and a fourth condition
     * that gives the number of the remaining ones.
     *
     * <p>The condition lasts until it is {@linkplain #clear cleared}, or until this state machine ends with its
     * incarnation or with an update of the model's bundle. The next state machine has to raise it again. The host logs
     * the condition when it is raised and when its kind changes, but not when only its message changes. Raising the
     * same condition again is cheap. Conditions are local, and must not affect the replicated state.
     *
     * @param key names the part that the condition is about, and is private to this model. Raising a key again replaces
     *     its condition. The model has to bound the number of its keys
     * @param condition its message is shown without the key, so it has to name the part
     * @throws IllegalArgumentException unless {@linkplain Group.Condition.Kind#isRaisedByModels models may raise} the
     *     condition's kind
     */
    void raise(String key, Group.Condition condition);

    /**
     * Like {@link #raise(String, Group.Condition)}, and logs the stack trace of the cause with the condition. The host
     * keeps no reference to the cause.
     */
    void raise(String key, Group.Condition condition, Throwable cause);

    /** Ends the condition with this key, and logs that. Does nothing if the key is not raised. */
    void clear(String key);

    /**
     * Logs an exception that the model has handled, with its stack trace. Use it for an exception from the
     * application's code that leaves no lasting {@linkplain #raise condition}. The host logs at most ten such
     * exceptions in ten seconds for each model, and only counts the rest.
     *
     * @param what names the code that has failed, and describes what the model did about it
     */
    void logFailure(String what, Throwable cause);
}
