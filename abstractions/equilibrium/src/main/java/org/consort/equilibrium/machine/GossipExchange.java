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
 * <p>Called on the group's thread, except where a method says otherwise.
 */
interface GossipExchange {

    /** Enters a view: its members take part from now on. */
    void enter(View view);

    /**
     * Proposes a value of this member.
     *
     * @return whether that changes anything
     */
    boolean propose(Object value);

    /**
     * Handles a message from another member.
     *
     * @return whether it contains anything new
     */
    boolean receive(MemberId from, ByteReader in);

    /**
     * Moves this member's value towards the values of the others.
     *
     * @return whether there is something new to send
     */
    boolean move();

    /** Writes the message that this member sends. */
    void writeMessage(ByteWriter out);

    /**
     * The value of this member, once it has converged: it has nothing new to send, and all others have sent the same
     * value. Empty before.
     */
    Optional<HeldValue> convergedValue();

    /** Whether no member has proposed anything, as far as this one knows. */
    boolean isEmpty();

    /** The log has settled on this value, now or in the past. */
    void settled(HeldValue held);

    /**
     * The status as this member sees it; {@link AgreementStatus#settled} is always empty. Empty if nothing was
     * proposed.
     */
    Optional<AgreementStatus<?>> status();

    /** Why this member's value does not move, as a message for operators; empty if it does. Any thread. */
    String failureReason();

    /**
     * Checks whether a value can be proposed. Any thread.
     *
     * @throws DeclinedException if it can't
     */
    void check(Object value);

    /** Whether this member has proposed anything, if only to a machine that this one replaces. */
    boolean hasProposed();

    /**
     * Captures the state for a machine that replaces this one, here or at a new member. The returned function writes
     * it, at any time and on any thread.
     */
    Consumer<ByteWriter> save();

    /** Restores the state that {@link #save} wrote. */
    void restore(ByteReader in);
}
