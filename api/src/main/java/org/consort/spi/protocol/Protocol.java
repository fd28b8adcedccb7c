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
 * An ordering protocol, such as the ring or Raft. Each instance is the state machine of one member for one group and
 * epoch. Together, the instances of a group guarantee:
 *
 * <ul>
 *   <li>one gap-free total order of atomic blocks and views, with consecutive indexes;
 *   <li>FIFO order and integrity: each member's blocks are delivered in the order in which it submitted them, no block
 *       is delivered twice, and only submitted blocks are delivered;
 *   <li>uniformity: if any member delivers an atomic block, every member of the next view delivers it before that view;
 *   <li>same view: a block is delivered in the same view at every member that delivers it;
 *   <li>liveness: while a set of members that the policy accepts can communicate, submissions are delivered.
 * </ul>
 *
 * <p>A protocol has no thread, clock, timer, lock, socket, logger or random source. It gets the time as an argument,
 * acts only through the {@link ProtocolContext}, and reports its next deadline. The same class therefore runs in the
 * simulator and in production. Every method is called on the group's thread. Frames from other members are not trusted:
 * for an invalid frame, the protocol throws {@link MalformedException}, and its state must not change.
 *
 * <p>An adapter for an existing engine may have threads, clocks and files, if its factory declares that it is not
 * {@linkplain ProtocolFactory#isDeterministic deterministic}. The other rules still apply, and no method may wait for
 * the engine.
 *
 * <p>The host detects failures. It notifies the protocol of suspected members; the protocol must not suspect a member
 * on its own because that member is silent.
 *
 * <p>{@link DurableProtocol}, {@link VotingProtocol} and {@link EngineProtocol} add optional capabilities. A wrapper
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
     * Returns the preferred size of the next block, from 1 to {@link Block#LIMIT_BYTES}. The host ends a block with the
     * entry that reaches this size. On a slow link, small blocks keep all hops busy; see {@link SendWindow}.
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
     * @throws MalformedException if the frame is malformed; the protocol's state is then unchanged
     */
    void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos);

    /**
     * Called when the outgoing link to a member is up. Frames that were sent over an earlier link will not arrive any
     * more.
     */
    void linkUp(MemberId peer, long nowNanos);

    /** Called when the outgoing link to a member is down. The most recently sent frames may be lost. */
    void linkDown(MemberId peer, long nowNanos);

    /** Called when the failure detector starts or stops suspecting a member. A suspicion may be wrong. */
    void suspect(MemberId peer, boolean suspected, long nowNanos);

    /**
     * Reports proof that a member's process has ended. Before it died, the crashed member may have helped the group to
     * continue without the local member. A later call of {@link #diedInContact} rules out this possibility.
     */
    void crashed(MemberId peer, long nowNanos);

    /**
     * Reports that a dead member took part in no decision that excluded the local member; see
     * {@link ProtocolContext#recordExclusion}. The group therefore cannot have continued elsewhere with the dead
     * member's help. The host learns this when the dead member's node restarts with its files. The call follows
     * {@link #crashed}, possibly much later.
     */
    default void diedInContact(MemberId peer, long nowNanos) {}

    /**
     * Reports that a dead member never started its protocol instance, and so never answered anyone. The member is in
     * the current view or in a view that is not committed yet. The host learns this when a joiner abandons its join,
     * for example because the member that sent it the group's state has died. The call follows {@link #crashed}.
     */
    @Provisional
    default void neverEntered(MemberId peer, long nowNanos) {}

    /**
     * Requests a view that contains the joiner. The new view assigns the joiner's ordinal; the ordinal in the argument
     * is ignored. The host repeats the call for as long as the joiner wants to join. The joiner starts its protocol
     * when it receives the view's entry. In a {@linkplain DurableProtocol#resume resumed} process, the host calls this
     * method with that process itself as the joiner. If the resumed process is the leader, the host does so only when
     * all members that are not among the {@link DurableProtocol#replicas} are suspected.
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
     * @return false if the protocol does not support this, or can't do it at the moment; the host then submits a log
     *     entry, and reads when that entry is delivered
     */
    default boolean readIndex(long token, long nowNanos) {
        return false;
    }

    /** Called when the time returned by {@link #nextDeadlineNanos} is reached. */
    void onDeadline(long nowNanos);

    /**
     * Returns the time at which {@link #onDeadline} is to be called next, or {@link Long#MAX_VALUE} for no deadline.
     * The host queries this method after every call of the protocol.
     */
    long nextDeadlineNanos();

    /**
     * Marks the end of a batch of calls. The protocol should now send its pending data, in as few frames as possible.
     */
    void flush(long nowNanos);

    /**
     * Ends the epoch at this member. The protocol delivers and submits nothing more, but answers frames until
     * {@link #close}, so that other members can recover missing blocks.
     *
     * @return this member's submitted blocks that were not delivered, oldest first, each retained once for the caller.
     *     They include best-effort blocks that were delivered here at once but may be missing at other members, and all
     *     blocks after the end of the epoch, see {@link ProtocolContext#isOver}
     */
    List<Block> stop();

    /**
     * Returns the blocks that this member holds but has not delivered, and that other members may have delivered. This
     * must not change the protocol's state. Called when the group is forced to continue with the reachable members, and
     * before an incarnation ends so that its node can rejoin, even after an exception. A protocol that does not support
     * this loses everything that is not delivered here.
     */
    @Provisional
    default UndeliveredTail salvage() {
        return UndeliveredTail.NONE;
    }

    /**
     * Releases all slabs (reference-counted buffers) that the protocol holds. No method of the protocol is called
     * afterwards.
     */
    void close();

    /**
     * Returns the member of the current view that decides the order, or empty while there is no such member. A protocol
     * without a leader returns the oldest member, and has no {@linkplain #statistics statistic} {@code TYPE.leader}.
     */
    default Optional<MemberId> leader(View view) {
        return Optional.of(view.oldest().id());
    }

    /**
     * Returns information for operators, such as roles, windows and watermarks. The names are sorted and begin with the
     * protocol's type. Monitoring recognizes the following names, if a protocol provides them: {@code TYPE.leader}
     * (identity of the member that decides the order, or {@code none}), {@code TYPE.window.bytes} (maximum size of this
     * member's blocks in flight), {@code TYPE.window.used.bytes}, and {@code TYPE.resent.blocks}.
     */
    Statistics statistics();
}
