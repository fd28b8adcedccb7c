package org.consort.spi.model;

import org.consort.spi.MemoryShare;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A model's access to the memory budget. The numbers change over time, and members learn of a change at different
 * moments. So the numbers must not affect the replicated state directly; to use a number, submit it in a log entry. All
 * methods are cheap, and may be called from any thread.
 *
 * <p>The default methods assume that the model is the only user of a {@linkplain MemoryShare#NOMINAL_HEAP_BYTES nominal
 * heap}.
 */
@ProviderType
public interface MemoryBudget {

    /** The budget of a model that runs without a host. */
    MemoryBudget NOMINAL = new MemoryBudget() {};

    /** Returns the maximum size of this node's heap, in bytes. */
    default long heapBytes() {
        return MemoryShare.NOMINAL_HEAP_BYTES;
    }

    /**
     * Returns the size of the group's part of the heap, at the member where that part is smallest. Each kind of buffer
     * is limited to a {@link MemoryShare} of this size.
     */
    default long groupBytes() {
        return heapBytes();
    }

    /**
     * Returns the maximum size of this model's state. This is the part of {@link MemoryShare#STATE} that other models
     * and groups do not use, at the member with the least free space. A model's setting {@code limit.bytes} is meant to
     * replace this limit: if it is set, the model's state does not reduce the share of the other models.
     */
    default long stateLimitBytes() {
        return MemoryShare.STATE.of(heapBytes());
    }

    /**
     * Reports how much heap this model's state currently occupies. That amount is deducted from the budget of other
     * models and groups.
     */
    default void reportState(long bytes) {}

    /**
     * Reports a change in the number of bytes of overwritten state that open snapshots retain. The number is negative
     * for a decrease. While snapshots retain too much, the host throttles the group's writes.
     */
    default void reportSnapshot(long moreBytes) {}
}
