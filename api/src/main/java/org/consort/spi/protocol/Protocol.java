package org.consort.spi.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;

/**
 * The deterministic state machine of one member for one group and epoch. Together the machines of a group guarantee:
 *
 * <ul>
 *   <li>one gap-free total order of atomic blocks and views, with consecutive indexes;
 *   <li>each origin's blocks in the order in which it submitted them; none twice, none invented;
 *   <li>uniformity: if any member delivers an atomic block, every member of the next view delivers it before that view;
 *   <li>same view: a block is delivered in the same view at every member that delivers it;
 *   <li>liveness: while a set of members that the policy accepts can communicate, submissions are delivered.
 * </ul>
 *
 * <p>A protocol has no thread, clock, timer, lock, socket, logger or random source. It gets the time as an argument, acts only through the
 * {@link ProtocolContext}, and names its next deadline. So the same class runs in the simulator and in production. Every method is called on the group's thread.
 * Frames from others are not trusted: for an invalid one the protocol throws {@link MalformedException}, and its state must not change.
 *
 * <p>The host detects failures. It tells the protocol which members to suspect; the protocol must not suspect a member because it is silent.
 */
public interface Protocol {

    /** Starts the protocol. This is the first call, except for a machine that recovers, see {@link #resume}. */
    void start(EpochStart start, long nowNanos);

    /** True if {@link #submit} accepts another block now; false when the window is full. */
    boolean accepts();

    /**
     * Orders another block of this member. Called only when {@link #accepts} is true. The protocol retains the slab for as long as it needs it. In
     * the end it delivers the block or hands it over, whatever views come in between. A broadcast block is delivered here at once, because its origin
     * is the first member that has it; it may still be handed over.
     */
    void submit(Block block);

    /**
     * Handles a frame of this protocol and epoch.
     *
     * @throws MalformedException if it is malformed; nothing has changed then
     */
    void frame(MemberId from, Slab slab, int offset, int length, long nowNanos);

    /** The outgoing link to a member is up. Frames that were sent over an earlier link will not arrive any more. */
    void linkUp(MemberId peer, long nowNanos);

    /** The outgoing link to a member is down. The last frames may be lost. */
    void linkDown(MemberId peer, long nowNanos);

    /** The failure detector suspects a member, or no longer does. It can be wrong. */
    void suspect(MemberId peer, boolean suspected, long nowNanos);

    /**
     * A member's process has provably ended. It may have helped the group to continue without this member before, unless {@link #diedInContact}
     * follows.
     */
    void crashed(MemberId peer, long nowNanos);

    /**
     * A dead member has taken part in no decision without this one, see {@link ProtocolContext#leavesOut}. So the group has not continued elsewhere with its
     * help. The host knows this when the dead member's node returns with its files. The call follows {@link #crashed}, perhaps much later.
     */
    default void diedInContact(MemberId peer, long nowNanos) {}

    /**
     * A dead member of the view, or of one that is not committed yet, had not entered it: its protocol instance had not begun, and has answered nobody.
     * The host knows this when a joiner gives up, for example because the member that sent it the group's state has died. The call follows
     * {@link #crashed}.
     */
    default void neverEntered(MemberId peer, long nowNanos) {}

    /**
     * Asks for a view that contains this member. The new view assigns its ordinal; the one in the argument is ignored. The host repeats the call
     * while the member wants to join. The joiner starts when it gets the view's entry.
     */
    void admit(Member joiner, long nowNanos);

    /** Asks for a view without this member itself. {@link ProtocolContext#excluded} reports the result. */
    void leave(long nowNanos);

    /**
     * Adds this member's answer to a vote, if the protocol can collect answers. Every member of the view is expected to answer.
     * {@link ProtocolContext#collected} reports the collected answers at one member. A change of the view may lose a collection; the caller then asks again.
     *
     * @param voteId identifies the vote
     * @param answer at most {@link Tally#ANSWER_LIMIT} bytes, copied; an empty one abstains, so that nobody waits for it
     * @return false if the protocol does not collect answers; the host then sends the answer through the log
     */
    default boolean vote(long voteId, ByteBuffer answer) {
        return false;
    }

    /**
     * Asks for a point from which a read of this member's state is linearizable, without an entry of the log. {@link ProtocolContext#readable} reports it, in
     * any order, or never if this member leaves the group before.
     *
     * @param token identifies the request
     * @return false if the protocol can't do this, or not now; the host then orders an entry, and reads when it is delivered
     */
    default boolean readIndex(long token, long nowNanos) {
        return false;
    }

    /**
     * Stores the records that are needed to continue from the state that is delivered here now, with {@link ProtocolContext#store} during this call. The host
     * stores a snapshot of that state with them. Called before anything else is stored, and again when there are many records. Earlier records are
     * dropped when the snapshot and the new records are stable; only then comes the first call of {@link #stored}.
     *
     * @return false if this member does not know yet where it begins; nothing is stored then, and the host asks again
     */
    default boolean checkpoint() {
        return false;
    }

    /** Everything that was stored before {@link ProtocolContext#sync} returned this number, or a smaller one, is stable. */
    default void stored(long token, long nowNanos) {}

    /**
     * The disk has failed, or works again (empty reason). In between nothing becomes stable. What was stored is kept, and written when the disk works
     * again. Meanwhile the protocol must not block the other members.
     */
    default void diskFails(String why, long nowNanos) {}

    /** Returns a record from disk to the protocol, oldest first, before {@link #resume}. The slab is borrowed: retain what is needed. */
    default void recovered(Slab slab, int offset, int length) {
        throw new IllegalStateException("this protocol stores no records");
    }

    /**
     * Recovers an epoch after all members have crashed, or so many that the others could not continue. This is the first call after the records. This
     * process represents the member whose records it has, and the other processes do so for the members with the same <em>names</em>. Calls in both
     * directions use the processes' present identities; within the protocol, members have the identities that are in the log.
     *
     * <p>The protocol accepts no submissions. Together with the other members that have returned, it finds out which entries may have been
     * acknowledged, and delivers them. It then ends the epoch with a view of those members under their present identities: {@link ProtocolContext#resumed}.
     *
     * @param start the state of the snapshot that belongs to the first record; without records, the beginning of the epoch
     */
    default void resume(EpochStart start, long nowNanos) {
        throw new IllegalStateException("this protocol stores no records");
    }

    /** The process of a member, possibly of this one, has returned with this identity. Only called after {@link #resume}. */
    default void returned(Member is) {}

    /** The deadline that the protocol has named is reached. */
    void deadline(long nowNanos);

    /** The time of the next call of {@link #deadline}, or {@link Long#MAX_VALUE} for none. The host asks after every call. */
    long nextDeadlineNanos();

    /** The end of a burst of calls: send now what waits, in as few frames as the limit allows. */
    void burstEnd(long nowNanos);

    /**
     * Ends the epoch at this member. The protocol delivers and submits nothing more, but answers frames until {@link #close}, so that others can
     * recover missing blocks.
     *
     * @return this member's submitted blocks that were not delivered, oldest first, each retained once for the caller. They include broadcast blocks
     *     that were delivered here at once but may be missing at other members, and all blocks after the end of the epoch, see {@link ProtocolContext#isOver}
     */
    List<Block> stop();

    /**
     * The blocks that this member has after the last delivered one, and that other members may have delivered. Changes nothing. Called when an
     * operator forces the group to continue with the reachable members. A protocol that does not support this loses everything that is not delivered
     * here.
     */
    default UndeliveredTail salvage() {
        return UndeliveredTail.NONE;
    }

    /** The last call: releases all slabs. */
    void close();

    /**
     * Information for operators, such as roles, windows and watermarks. The names are sorted and begin with the protocol's type. Monitoring knows
     * these names, if a protocol has them: {@code TYPE.leader} (identity of the member that decides the order, or {@code none}),
     * {@code TYPE.window.bytes} (maximum size of this member's blocks under way), {@code TYPE.window.used.bytes}, and {@code TYPE.resent.blocks}.
     */
    Map<String, String> statistics();
}
