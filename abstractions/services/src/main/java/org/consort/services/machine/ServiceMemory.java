package org.consort.services.machine;

import org.consort.spi.model.MemoryBudget;

/**
 * Tracks the services' share of the memory budget. Accessed only on the group's thread.
 *
 * <p>A member with a replica holds up to three copies of a state: in the object, in the last checkpoint, and in the
 * next checkpoint while that is being written. A state is charged at one and a half times its size, so all states
 * together may take a quarter of the heap. On a heap below 256 MiB they get less, to leave room for the calls that are
 * accepted after a checkpoint has failed.
 */
final class ServiceMemory {

    /** Those calls take 16 MiB in the log and may take as much in the object. The node itself needs the rest. */
    private static final long HEADROOM_BYTES = 64 << 20;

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
        long halfOfCopiesBytes = Math.max(budget.heapBytes() - HEADROOM_BYTES, budget.heapBytes() / 8 * 3) / 2;
        long allBytes = Math.min(budget.stateLimitBytes(), halfOfCopiesBytes);
        return Math.max(0, allBytes - (chargedBytes - ownChargedBytes)) / 3 * 2;
    }
}
