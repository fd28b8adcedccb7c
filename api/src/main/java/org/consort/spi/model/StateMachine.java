package org.consort.spi.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.consort.View;
import org.consort.spi.protocol.Tally;

/**
 * One member's replica of a state machine over a group's log. The same entries in the same order must give the same state at every member. A machine
 * serves one incarnation of its member, see {@link Model}. It must not read a clock or a random source, own a thread, or take a lock that others hold
 * for long. If it needs the time, the time must be part of an entry.
 *
 * <p>Methods are called on the group's thread, except where they say otherwise. An exception from {@link #apply} is a bug of the model. The member
 * then stops serving the group and reports it, because its state can no longer be trusted.
 */
public interface StateMachine {

    /** An empty response. */
    ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /**
     * Applies the next entry of the log for this model.
     *
     * @param entry borrowed for the call
     * @return the response to the submitter; only needed where {@link Entry#isLocal}, {@link #NOTHING} elsewhere
     */
    ByteBuffer apply(Entry entry);

    /** A message at level broadcast or reliable has arrived. It must not change the replicated state. */
    default void receive(Entry entry) {}

    /**
     * A view is the next entry of the log. This is the first call on the group's thread, with the view in which the machine begins. If there is a
     * {@link #restore}, it comes before. This member may not be in that first view yet.
     */
    void viewChanged(View view);

    /** A tally of the answers to a vote is the next entry of the log. */
    default void tallied(Tally tally, long index) {}

    /** A timer that was set with {@link StateMachineContext#callAfter} has expired. This is a local event, at no defined position of the log. */
    default void alarm(long token) {}

    /** Captures the present state. This must be fast; see {@link Snapshot}. */
    Snapshot snapshot();

    /**
     * Replaces the state with that of a snapshot. Called on another thread than the group's, while no other method is called.
     *
     * @throws IOException if the bytes end too soon or are invalid; the member then tries another sponsor
     */
    void restore(InputStream in) throws IOException;

    /**
     * True while a caller at this node waits for the result of entries that are in the log already. Before an update replaces this machine, the host
     * accepts no more submissions for it, and lets the log continue for a short while until this returns false. Called on the group's thread.
     */
    default boolean isAwaited() {
        return false;
    }

    /**
     * The last call. All callers that still wait for this machine must get an answer now. Called on the group's thread, or after a {@link #restore}
     * on the thread of that.
     */
    default void stop() {}
}
