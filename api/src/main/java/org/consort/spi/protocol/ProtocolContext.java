package org.consort.spi.protocol;

import java.util.Collection;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.MemoryShare;
import org.consort.spi.transport.Channel;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The only way for a {@link Protocol} to act. Implemented by the host. Calls are on the group's thread unless a method
 * says otherwise. The host never calls a method of the protocol from within one, except for {@link Protocol#leader} and
 * {@link Protocol#statistics}.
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
     * Returns a frame to fill and {@link #send}. There is only one, and the next call clears it. It begins with the
     * host's own header, so its length is not zero. The receiver gets only what was appended.
     */
    Frame newFrame();

    /**
     * Delivers a block. Atomic blocks must come in log order and without gaps.
     *
     * @param firstIndex index of the first of the block's entries; for the other levels, the last index delivered
     */
    void deliver(Block block, long firstIndex);

    /**
     * True after the entry that ends the epoch was delivered. Later entries do not count, and other members drop them.
     * A protocol should deliver nothing more from then on, until it is stopped. {@link Protocol#stop} then returns all
     * of this member's later blocks, and none is lost.
     */
    boolean isOver();

    /**
     * Installs a view that this member is in, or any view before that if it was {@linkplain DurableProtocol#resume
     * resumed}; {@code view.index()} is the next index of the log.
     */
    void install(View view);

    /**
     * Reports that this member is no longer in the group: it has left, or was declared dead. The protocol does nothing
     * more.
     */
    void excluded(String why);

    /**
     * Reports that the group can't continue or, with an empty reason, that it can again. The reason is a message for
     * operators, and says which members the group waits for.
     */
    void stalled(String why);

    /**
     * Records that the group may continue without these members. A protocol calls this before it agrees to a decision
     * that does not need their agreement. If this node loses power afterwards, the members that were left out learn of
     * it when the node returns, and do not continue on their own.
     *
     * <p>A protocol that does not do so must ignore {@link Protocol#diedInContact}.
     *
     * @return true if the record is stable; if not, the protocol must not agree yet, and asks again at the next
     *     {@link Protocol#flush}
     */
    boolean recordExclusion(Collection<MemberId> members);

    /**
     * Reports that a read is now linearizable: this member has delivered everything that the group had acknowledged
     * when {@link Protocol#readIndex} was called.
     *
     * @param index the last index delivered, which is not less than the last one acknowledged at that time
     */
    void readable(long token, long index);

    /**
     * How long a protocol should wait for a member's answer before it works around that member, for example by electing
     * another leader. The member stays in the view until it is {@linkplain Protocol#suspect suspected}, which takes
     * much longer. The value can change: the host adapts it to the pauses that the member has measured of itself, and
     * to the round-trip time. It does not cover pauses of the caller: a protocol must not count the time for which it
     * did not run itself. The call does not allocate.
     *
     * @return a positive time in nanoseconds
     */
    default long responseTimeoutNanos(MemberId peer) {
        return 150_000_000L;
    }

    /**
     * How many bytes of entries the members can afford to keep for a slow member. It changes with the members, and with
     * their other groups.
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
