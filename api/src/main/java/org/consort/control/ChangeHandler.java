package org.consort.control;

import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Executes changes in two steps. Called on the group's worker threads, so it may block.
 *
 * <p>Calls for conflicting changes come one after another, in the order of the log, and each sees the effects of those
 * before it. Changes of one type conflict, unless their {@link #resources} differ; then their calls may run concurrently.
 * {@link #snapshot} and {@link #restore} never run concurrently with another call.
 */
public non-sealed interface ChangeHandler extends Handler {

    /**
     * Executes the change as far as it can still be undone. Called at targets only.
     *
     * @return the result. The group agrees on it in full up to {@link Result#VALUE_LIMIT} bytes, and on its digest beyond.
     *     Null counts as an empty result.
     * @throws Exception if it can't be done: a failed result, with this exception's message as the reason
     */
    ByteBuffer prepare(ChangeExecution execution) throws Exception;

    /**
     * Makes the change permanent. Called at every member, target or not. Use only the execution and the decision's results:
     * a member that joined in the meantime has not prepared the change. Must not fail.
     */
    default void commit(ChangeExecution execution, Decision decision) {}

    /** Undoes what {@link #prepare} did. Called wherever that was called, even if it failed. Must not fail. */
    default void rollBack(ChangeExecution execution, Decision decision) {}

    /** Whether all targets must come to the same result. Members whose result differs from most have diverged. */
    default boolean deterministic() {
        return false;
    }

    /**
     * Names of the resources that a change touches. Called at the member that submits it. Changes conflict if they have a
     * name in common, even if their types differ. Empty: it touches everything of its type.
     *
     * @return at most 16 names of at most 64 characters
     */
    default Set<String> resources(ByteBuffer argument) {
        return Set.of();
    }
}
