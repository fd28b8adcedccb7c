package org.consort.spi.protocol;

import java.util.Collection;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.MemoryShare;
import org.consort.spi.transport.Channel;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The interface through which a {@link Protocol} sends frames, delivers blocks and has all of its other effects.
 * Implemented by the host. Methods must be called on the group's thread, unless their documentation states otherwise.
 * The host never calls the protocol reentrantly, except for {@link Protocol#leader} and {@link Protocol#statistics}.
 *
 * <p>The contexts of the host and of the test kit also implement {@link VotingContext}, {@link BypassContext} and
 * {@link EngineContext}, which only some protocols need. A durable protocol gets a {@link DurableContext}.
 */
@ProviderType
public interface ProtocolContext {

    /** Maximum size of a protocol's frame, in bytes. */
    int FRAME_LIMIT_BYTES = 4 * Block.LIMIT_BYTES;

    /**
     * Sends a frame of this protocol and epoch. The caller can reuse the frame when this returns.
     *
     * @throws IllegalArgumentException if it is longer than {@link #FRAME_LIMIT_BYTES}
     */
    Channel.Offer send(MemberId to, Frame frame);

    /**
     * Returns a frame to fill and {@link #send}. The same frame object is reused, and the next call of this method
     * clears it. The frame begins with the host's own header, so its length is not zero. The receiving protocol gets
     * only the bytes that were appended after the header.
     */
    Frame newFrame();

    /**
     * Delivers a block. Atomic blocks must be delivered in log order and without gaps.
     *
     * @param firstIndex index of the first of the block's entries; for a block that is not atomic, the last index
     *     delivered
     */
    void deliver(Block block, long firstIndex);

    /**
     * Returns true once the entry that ends the epoch has been delivered. Later entries have no effect, and other
     * members discard them. From then on, the protocol should deliver nothing more until it is stopped.
     * {@link Protocol#stop} then returns all of this member's later blocks, so that none is lost.
     */
    boolean isOver();

    /**
     * Installs a view that contains this member. A {@linkplain DurableProtocol#resume resumed} process also installs
     * the views that precede its admission. {@code view.index()} must be the next index of the log.
     */
    void install(View view);

    /**
     * Reports that this member is no longer in the group: it has left, or was declared dead. The protocol does nothing
     * more.
     */
    void excluded(String why);

    /**
     * Reports that the group is stalled or, with an empty reason, that it can make progress again. The reason is a
     * message for operators that names the members that the group is waiting for.
     */
    void stalled(String why);

    /**
     * Records that the group may continue without the given members. A protocol calls this method before it agrees to a
     * decision that does not need the agreement of those members. If this node loses power afterwards, the members that
     * were left out learn of the exclusion when the node returns, and do not continue on their own.
     *
     * <p>A protocol that does not call this method must ignore {@link Protocol#diedInContact}.
     *
     * @return true if the record is stable; if not, the protocol must not agree yet, and must call this method again at
     *     the next {@link Protocol#flush}
     */
    boolean recordExclusion(Collection<MemberId> members);

    /**
     * Reports that a read is now linearizable: this member has delivered everything that the group had acknowledged
     * when {@link Protocol#readIndex} was called.
     *
     * @param index the last index delivered, which is not less than the last index that was acknowledged at that time
     */
    void readable(long token, long index);

    /**
     * Returns how long a protocol should wait for a member's answer before it works around that member, for example by
     * electing another leader. The member stays in the view until it is {@linkplain Protocol#suspect suspected}, which
     * takes much longer. The value can change: the host adapts it to the process pauses that the member has measured
     * locally, and to the round-trip time. It does not cover pauses of the caller: a protocol must not count the time
     * during which it did not run itself, for example because its process was paused. The call does not allocate.
     *
     * @return a positive time in nanoseconds
     */
    default long responseTimeoutNanos(MemberId peer) {
        return 150_000_000L;
    }

    /**
     * Returns how many bytes of log entries the members can afford to retain for a slow member. The value changes with
     * the membership, and with the other groups that the members belong to.
     */
    default long logBudgetBytes() {
        return MemoryShare.LOG.of(MemoryShare.NOMINAL_HEAP_BYTES);
    }

    /**
     * Reports that communication with a member fails although it is not suspected. The host then treats it as
     * suspected.
     */
    void complain(MemberId peer, String why);
}
