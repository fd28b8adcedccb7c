package org.consort.services.machine;

import org.consort.spi.model.MemoryBudget;

/**
 * Tracks the services' share of the memory budget. Accessed only on the group's thread.
 *
 * <p>A member with a replica holds up to three copies of a state: in the object, in the last checkpoint, and in the
 * next checkpoint while that is being written. A state is charged at one and a half times its size, so all states
 * together may take a quarter of the heap.
 */
final class ServiceMemory {

    private final MemoryBudget budget;
    private long chargedBytes;

    ServiceMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Records that the services take this many more bytes, or fewer if the number is negative. */
    void charge(long moreBytes) {
        chargedBytes += moreBytes;
        budget.reportState(chargedBytes);
    }

    /**
     * Returns how large a service's checkpoint may become, given the bytes that are currently charged to that service.
     */
    long limitBytes(long ownChargedBytes) {
        return Math.max(0, budget.stateLimitBytes() - (chargedBytes - ownChargedBytes)) / 3 * 2;
    }
}
