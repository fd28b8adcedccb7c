package org.consort.control;

import java.nio.ByteBuffer;

/**
 * Executes changes that can't fail, in a single step. Every member executes a change when it applies the log entry.
 * There is no vote, so many thousands of changes per second are possible.
 *
 * <p>The handler is called on the group's thread. It must be deterministic and return within microseconds. An exception
 * is a bug in the handler: the change stays in the history, and its submitter gets a failed result. The handler must
 * not wait for a request: {@code join()} and {@code get()} throw {@link IllegalStateException} on this thread.
 */
@FunctionalInterface
public non-sealed interface InlineHandler extends Handler {

    /**
     * Executes a change.
     *
     * @param execution the change; its argument buffer is valid only during the call
     * @return the result for the submitter; null counts as an empty one
     */
    ByteBuffer apply(ChangeExecution execution);
}
