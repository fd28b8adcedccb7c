package org.consort.control;

import java.nio.ByteBuffer;

/**
 * Executes changes that can't fail, in one step, at every member, when its own log entry is applied: no vote, no second
 * message, many thousands per second.
 *
 * <p>Called on the group's thread: must be deterministic and take microseconds. An exception is a bug of the handler: the
 * change stays in the history, and its submitter gets a failed result.
 */
@FunctionalInterface
public non-sealed interface InlineHandler extends Handler {

    /**
     * Executes a change.
     *
     * @param execution its argument is borrowed for the call
     * @return the result for the submitter; null counts as an empty one
     */
    ByteBuffer apply(ChangeExecution execution);
}
