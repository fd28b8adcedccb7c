package org.consort.spi.protocol;

import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.Statistics;
import org.consort.View;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;

/**
 * The state machine of one member for one group and epoch. Together the machines of a group guarantee:
 *
 * <ul>
 *   <li>one gap-free total order of atomic blocks and views, with consecutive indexes;
 *   <li>each origin's blocks in the order in which it submitted them; none twice, and none that was not submitted;
 *   <li>uniformity: if any member delivers an atomic block, every member of the next view delivers it before that view;
 *   <li>same view: a block is delivered in the same view at every member that delivers it;
 *   <li>liveness: while a set of members that the policy accepts can communicate, submissions are delivered.
 * </ul>
 *
 * <p>A protocol has no thread, clock, timer, lock, socket, logger or random source. It gets the time as an argument,
 * acts only through the {@link ProtocolContext}, and reports its next deadline. The same class therefore runs in the
 * simulator and in production. Every method is called on the group's thread. Frames from others are not trusted: for an
 * invalid one the protocol throws {@link MalformedException}, and its state must not change.
 *
 * <p>An adapter for an existing engine may have threads, clocks and files, if its factory says that it is not
 * {@linkplain ProtocolFactory#isDeterministic deterministic}. The other rules still apply, and no method may wait for
 * the engine.
 *
 * <p>The host detects failures. It tells the protocol which members to suspect; the protocol must not suspect a member
 * because it is silent.
 *
 * <p>{@link DurableProtocol}, {@link VotingProtocol} and {@link EngineProtocol} add optional abilities. A wrapper
 * around a protocol has to implement each of these interfaces that the protocol implements.
 */
public interface Protocol {

    /**
     * Starts the protocol. This is the first call, except for {@link EngineProtocol#prepare} and for a machine that
     * recovers, see {@link DurableProtocol#resume}.
     */
    void start(EpochStart start, long nowNanos);

    /** True if {@link #submit} accepts another block now; false when the window is full. */
    boolean canSubmit();

    /**
     * How large the next block should be, from 1 to {@link Block#LIMIT_BYTES}. The entry that reaches this size is its
     * last. On a slow link, small blocks keep all hops busy; see {@link SendWindow}.
     */
    default int blockBytes() {
        return Block.LIMIT_BYTES;
    }

    /**
     * Orders another block of this member. Called only when {@link #canSubmit} is true. The protocol retains the slab
     * for as long as it needs it. Regardless of view changes, it must eventually deliver the block or return it from
     * {@link #stop}. A best-effort block is delivered at this member immediately, but {@link #stop} may still return
     * it.
     */
    void submit(Block block);

    /**
     * Handles a frame of this protocol and epoch.
     *
     * @throws MalformedException if it is malformed; nothing has changed then
     */
    void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos);

    /** The outgoing link to a member is up. Frames that were sent over an earlier link will not arrive any more. */
    void linkUp(MemberId peer, long nowNanos);

    /** The outgoing link to a member is down. The last frames may be lost. */
    void linkDown(MemberId peer, long nowNanos);

    /** The failure detector suspects a member, or no longer does. It can be wrong. */
    void suspect(MemberId peer, boolean suspected, long nowNanos);

    /**
     * Reports proof that a member's process has ended. Before it died, that member may have helped the group to
     * continue without this one. {@link #diedInContact} rules that out.
     */
    void crashed(MemberId peer, long nowNanos);

    /**
     * Reports that a dead member took part in no decision that excluded this one; see
     * {@link ProtocolContext#recordExclusion}. The group therefore cannot have continued elsewhere with its help. The
     * host learns this when the dead member's node restarts with its files. The call follows {@link #crashed}, possibly
     * much later.
     */
    default void diedInContact(MemberId peer, long nowNanos) {}

    /**
     * Reports that a dead member never started its protocol instance, and so never answered anyone. The member is in
     * the current view or in one that is not committed yet. The host knows this when a joiner gives up, for example
     * because the member that sent it the group's state has died. The call follows {@link #crashed}.
     */
    @Provisional
    default void neverEntered(MemberId peer, long nowNanos) {}

    /**
     * Asks for a view that contains this member. The new view assigns its ordinal; the one in the argument is ignored.
     * The host repeats the call while the member wants to join. The joiner starts when it gets the view's entry. A
     * {@linkplain DurableProtocol#resume resumed} process asks for itself. If it leads, it does so only when all
     * members that are not among the {@link DurableProtocol#replicas} are suspected.
     */
    void admit(Member joiner, long nowNanos);

    /** Requests a view without this member. {@link ProtocolContext#excluded} reports the result. */
    void leave(long nowNanos);

    /**
     * Requests a linearizable read without a log entry, like Raft's ReadIndex. {@link ProtocolContext#readable} reports
     * when the read is safe. Requests may complete in any order, and never complete if this member leaves the group
     * first.
     *
     * @param token identifies the request
     * @return false if the protocol can't do this, or not now; the host then orders an entry, and reads when it is
     *     delivered
     */
    default boolean readIndex(long token, long nowNanos) {
        return false;
    }

    /** Called when the time returned by {@link #nextDeadlineNanos} is reached. */
    void onDeadline(long nowNanos);

    /**
     * The time of the next call of {@link #onDeadline}, or {@link Long#MAX_VALUE} for none. The host asks after every
     * call.
     */
    long nextDeadlineNanos();

    /**
     * Marks the end of a batch of calls. The protocol should now send its pending data, in as few frames as possible.
     */
    void flush(long nowNanos);

    /**
     * Ends the epoch at this member. The protocol delivers and submits nothing more, but answers frames until
     * {@link #close}, so that others can recover missing blocks.
     *
     * @return this member's submitted blocks that were not delivered, oldest first, each retained once for the caller.
     *     They include best-effort blocks that were delivered here at once but may be missing at other members, and all
     *     blocks after the end of the epoch, see {@link ProtocolContext#isOver}
     */
    List<Block> stop();

    /**
     * Returns the blocks that this member holds but has not delivered, and that other members may have delivered. This
     * must not change the protocol's state. Called when the group is forced to continue with the reachable members, and
     * before a member ends to rejoin, even after an exception. A protocol that does not support this loses everything
     * that is not delivered here.
     */
    @Provisional
    default UndeliveredTail salvage() {
        return UndeliveredTail.NONE;
    }

    /** Releases all slabs. This is the last call. */
    void close();

    /**
     * The member of the current view that decides the order; empty while there is none. A protocol without a leader
     * names the oldest member, and has no {@linkplain #statistics statistic} {@code TYPE.leader}.
     */
    default Optional<MemberId> leader(View view) {
        return Optional.of(view.oldest().id());
    }

    /**
     * Information for operators, such as roles, windows and watermarks. The names are sorted and begin with the
     * protocol's type. Monitoring knows these names, if a protocol has them: {@code TYPE.leader} (identity of the
     * member that decides the order, or {@code none}), {@code TYPE.window.bytes} (maximum size of this member's blocks
     * in flight), {@code TYPE.window.used.bytes}, and {@code TYPE.resent.blocks}.
     */
    Statistics statistics();
}
