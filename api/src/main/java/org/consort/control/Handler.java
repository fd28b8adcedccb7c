package org.consort.control;

import java.nio.ByteBuffer;

/** Executes the changes of one type at a member, and owns the state that they modify. */
public sealed interface Handler permits ChangeHandler, InlineHandler {

    /** An empty buffer, for use as an empty state or an empty result. */
    ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /**
     * Returns the state for joiners, checkpoints and the next handler. It must contain all committed changes, and no
     * change that is only prepared. Called on the same threads as the other methods; must not take long.
     *
     * @return the state, at most 64 MiB; the caller copies the buffer
     */
    default ByteBuffer snapshot() {
        return EMPTY;
    }

    /**
     * Replaces the current state. Called when the handler is registered and the group already has a state for it, and
     * whenever this node rejoins. All earlier calls have returned by then, and every prepared change has been committed
     * or rolled back.
     *
     * @param state what {@link #snapshot} returned at some member; empty for the state before any change
     */
    default void restore(ByteBuffer state) {}
}
