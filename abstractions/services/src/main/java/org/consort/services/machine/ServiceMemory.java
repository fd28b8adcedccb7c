package org.consort.services.machine;

import org.consort.spi.model.MemoryBudget;

/**
 * The services' part of the memory budget. Group's thread.
 *
 * <p>A member with a replica holds a state up to three times: in the object, in the last checkpoint, and in the next
 * checkpoint while that is written. A state counts one and a half times, so all states together may take a quarter of
 * the heap.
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

    /** How large the checkpoint of a service may become that has been charged this much. */
    long limitBytes(long ownChargedBytes) {
        return Math.max(0, budget.stateLimitBytes() - (chargedBytes - ownChargedBytes)) / 3 * 2;
    }
}
