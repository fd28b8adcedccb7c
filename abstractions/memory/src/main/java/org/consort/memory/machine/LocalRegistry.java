package org.consort.memory.machine;

import org.consort.models.ModelRegistry;
import org.consort.models.PendingCallers;
import org.consort.spi.memory.ReleasedWrites;

/**
 * What this node keeps across the incarnations of its member: the serving state machine, publications of sessions,
 * callers that wait at barriers, and watches. Thread-safe.
 */
final class LocalRegistry extends ModelRegistry<MemoryStateMachine, MemoryCounters> {

    private final PendingCallers<ReleasedWrites> publications = new PendingCallers<>();
    private final KnownParties knownParties = new KnownParties();
    private final BarrierCallers barrierCallers = new BarrierCallers();
    private final Watchers watchers = new Watchers(this);

    LocalRegistry() {
        super(new MemoryCounters());
    }

    /** Readers that still use the previous state are notified, unless the next state machine has taken it over. */
    @Override
    protected void replaced(MemoryStateMachine machine) {
        if (serving().orElseThrow().state() != machine.state()) {
            machine.state().regions().close();
        }
    }

    /**
     * Called while this node reads another state. The last state stays readable until the new one is complete, unless
     * both would take more than a quarter of the heap.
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

    /** Settles a publication, if it is not settled yet. */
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
