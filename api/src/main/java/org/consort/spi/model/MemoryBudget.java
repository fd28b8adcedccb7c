package org.consort.spi.model;

import org.consort.spi.MemoryShare;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A model's access to the memory budget. The numbers change over time, and members learn of a change at different
 * moments. So they must not affect the replicated state directly: put them into an entry. All methods are cheap, and
 * may be called from any thread.
 *
 * <p>The default methods describe a model that has a {@linkplain MemoryShare#NOMINAL_HEAP_BYTES nominal heap} to
 * itself.
 */
@ProviderType
public interface MemoryBudget {

    /** The budget of a model that runs without a host. */
    MemoryBudget NOMINAL = new MemoryBudget() {};

    /** The maximum heap of this node. */
    default long heapBytes() {
        return MemoryShare.NOMINAL_HEAP_BYTES;
    }

    /** The group's part of the heap, at the member where it is smallest. Buffers take a {@link MemoryShare} of it. */
    default long groupBytes() {
        return heapBytes();
    }

    /**
     * How large this model's state may become: what other models and groups leave of {@link MemoryShare#STATE}, at the
     * member with the least room. A model's setting {@code limit.bytes} is meant to replace this limit: if it is set,
     * the state takes nothing from the other models' share.
     */
    default long stateLimitBytes() {
        return MemoryShare.STATE.of(heapBytes());
    }

    /** Reports how much heap this model's state takes now. Other models and groups get that much less. */
    default void reportState(long bytes) {}

    /**
     * Reports that an open snapshot keeps this many more bytes of overwritten state, or fewer if the number is
     * negative. While snapshots keep too much, the host slows down the group's writes.
     */
    default void reportSnapshot(long moreBytes) {}
}
