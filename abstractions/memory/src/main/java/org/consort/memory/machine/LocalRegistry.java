package org.consort.memory.machine;

import org.consort.models.ModelRegistry;
import org.consort.models.PendingCallers;
import org.consort.spi.memory.ReleasedWrites;

/**
 * Holds the local state that this node keeps across its incarnations: the serving state machine, the sessions' pending
 * writes, the callers that wait at barriers, and the watches. Thread-safe.
 */
final class LocalRegistry extends ModelRegistry<MemoryStateMachine, MemoryCounters> {

    private final PendingCallers<ReleasedWrites> publications = new PendingCallers<>();
    private final KnownParties knownParties = new KnownParties();
    private final BarrierCallers barrierCallers = new BarrierCallers();
    private final Watchers watchers = new Watchers(this);

    LocalRegistry() {
        super(new MemoryCounters());
    }

    /**
     * Closes the regions of the replaced state machine, so that readers that still use them notice the change. Does
     * nothing if the new state machine has taken over the same state.
     */
    @Override
    protected void replaced(MemoryStateMachine machine) {
        if (serving().orElseThrow().state() != machine.state()) {
            machine.state().regions().close();
        }
    }

    /**
     * Frees the regions of the previous state if memory is short while this node reads a new state from a snapshot. The
     * previous state stays readable until the new state is complete, unless the two together would take more than a
     * quarter of the heap.
     *
     * @param comingBytes memory that the new state takes so far
     * @param heapBytes maximum heap size of this JVM
     */
    void makeRoom(long comingBytes, long heapBytes) {
        MemoryStateMachine last = serving().orElse(null);
        long taken = last == null ? 0 : last.state().regions().allocatedBytes();
        if (last != null && taken > 0 && taken + comingBytes > heapBytes / 4) {
            last.state().regions().close();
        }
    }

    Watchers watchers() {
        return watchers;
    }

    /** The writes of sessions that are on their way to the log. */
    PendingCallers<ReleasedWrites> publications() {
        return publications;
    }

    /** Reports the final fate of a session's pending writes, unless it has already been reported. */
    void settle(long token, ReleasedWrites.Fate fate) {
        publications.take(token).ifPresent(publication -> publication.settle(fate));
    }

    KnownParties knownParties() {
        return knownParties;
    }

    BarrierCallers barrierCallers() {
        return barrierCallers;
    }
}
