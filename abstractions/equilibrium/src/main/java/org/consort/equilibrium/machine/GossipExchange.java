package org.consort.equilibrium.machine;

import java.util.Optional;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.View;
import org.consort.equilibrium.AgreementStatus;
import org.consort.models.DeclinedException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The messages of one agreement, which members exchange outside the log. Messages may be lost, repeated or reordered.
 * The exchange decides what to send; an {@link AgreementState} decides when.
 *
 * <p>Methods are called on the group's thread unless they are documented otherwise.
 */
interface GossipExchange {

    /** Enters a view: its members take part from now on. */
    void enter(View view);

    /**
     * Proposes a value of this member.
     *
     * @return true if the proposal changes this member's state
     */
    boolean propose(Object value);

    /**
     * Handles a message from another member.
     *
     * @param asks true if the sender has not yet learned that all members hold the same value
     * @return true if the message contains new information
     */
    boolean receive(MemberId from, boolean asks, ByteReader in);

    /** Reads the value at the end of a report. The result depends only on the input. */
    HeldValue readValue(ByteReader in);

    /**
     * Moves this member's value towards the values of the others.
     *
     * @return whether there is something new to send
     */
    boolean move();

    /** Called when a freeze begins. Returns true if this member must send its value, even if that is not new. */
    default boolean beginFreeze() {
        return false;
    }

    /** Returns true if a move should wait for messages that the other members are about to send. */
    default boolean awaitsOthers() {
        return false;
    }

    /** Returns true if this member's value has grown since its message was last written, even without a move. */
    default boolean hasGrown() {
        return false;
    }

    /** Writes the gossip message that this member sends to the other members. */
    void writeMessage(ByteWriter out);

    /**
     * Returns this member's value if it has converged, otherwise empty. The value has converged when this member has
     * nothing new to send and all other members have sent the same value.
     */
    Optional<HeldValue> convergedValue();

    /** Returns true if this member is not aware of a proposal by any member. */
    boolean isEmpty();

    /** Records a value that the log has settled on, either just now or earlier. */
    void settled(HeldValue held);

    /**
     * Returns the status as this member sees it, or empty if nothing was proposed. {@link AgreementStatus#settled} is
     * always empty in the result.
     */
    Optional<AgreementStatus<?>> status();

    /**
     * Returns a message for operators that explains why this member's value cannot move, or an empty string if there is
     * no problem. May be called on any thread.
     */
    String failureReason();

    /**
     * Checks whether a value can be proposed, and reserves memory for it. May be called on any thread.
     *
     * @throws DeclinedException if the value cannot be proposed
     */
    void check(Object value);

    /**
     * Returns true if this member has proposed anything, including proposals made to an earlier state machine whose
     * state was restored here.
     */
    boolean hasProposed();

    /**
     * Captures the state for a successor state machine, at this member or at a joining member. The returned function
     * writes it, at any time and on any thread.
     */
    Consumer<ByteWriter> save();

    /** Reports the size of the value to the memory budget, if it can grow. */
    default void account() {}

    /** Returns the value's memory to the budget, because the agreement is dropped or replaced. */
    default void close() {}

    /** Restores the state that {@link #save} wrote. */
    void restore(ByteReader in);
}
