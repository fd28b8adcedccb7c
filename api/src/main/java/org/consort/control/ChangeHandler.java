package org.consort.control;

import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Executes changes in two steps: prepare, and then commit or rollback. The methods are called on the group's worker
 * threads, so they may block. The exceptions are {@link #resources} and {@link #deterministic}, which are called on the
 * thread that submits the change.
 *
 * <p>Calls for conflicting changes are made one at a time, in log order, and each call sees the effects of the earlier
 * calls. Changes of one type conflict, unless they have disjoint {@link #resources}. Calls for changes that don't
 * conflict may run concurrently. {@link #snapshot} and {@link #restore} never run concurrently with another call.
 */
public non-sealed interface ChangeHandler extends Handler {

    /**
     * Prepares the change, in a way that can still be undone. Called only at the change's targets.
     *
     * @return the result; null counts as empty. The group records a result of up to {@link Result#VALUE_LIMIT} bytes in
     *     full, and only the digest of a longer one
     * @throws Exception if the change can't be prepared. The result is then a failure, with the exception's message as
     *     the reason
     */
    ByteBuffer prepare(ChangeExecution execution) throws Exception;

    /**
     * Makes the change permanent. Called at every member, whether or not it was a target. Use only the execution and
     * the decision's results: a member that joined in the meantime has not prepared the change. Must not fail.
     */
    default void commit(ChangeExecution execution, Decision decision) {}

    /**
     * Undoes what {@link #prepare} did. Each call of {@code prepare}, even a failed one, is followed by exactly one
     * {@code commit} or {@code rollback} on the same handler, unless the process ends. Must not fail.
     *
     * <p>A handler can't wait for the decision if it is closed, if its member leaves or rejoins, or if the model's
     * bundle is updated. In these cases, this method is called with a local decision that has no results. The group may
     * still commit the change, and this member then receives the commit as if it had not been a target.
     */
    default void rollback(ChangeExecution execution, Decision decision) {}

    /**
     * Returns true if all targets must produce the same result. A result that differs from the majority's result is
     * reported as {@link Result.Kind#DIVERGED}.
     */
    default boolean deterministic() {
        return false;
    }

    /**
     * Returns the names of the resources that a change touches. Called at the member that submits the change. Two
     * changes conflict if they have a resource name in common, even if their types differ. An empty set means that the
     * change conflicts with all changes of its type.
     *
     * @return at most 16 names of at most 64 characters
     */
    default Set<String> resources(ByteBuffer argument) {
        return Set.of();
    }
}
