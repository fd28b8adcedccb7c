package org.consort.database.machine;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.LockHandle;
import org.consort.models.ModelRegistry;
import org.consort.models.PendingCallers;

/**
 * Holds the local state that this node keeps across its incarnations: the serving state machine, the callers that wait
 * for locks, and the watches. Thread-safe.
 */
final class LocalRegistry extends ModelRegistry<DatabaseStateMachine, DatabaseCounters> {

    private final PendingCallers<CompletableFuture<Outcome<LockHandle>>> callers = new PendingCallers<>();
    private final PendingCallers<Consumer<CommitResult>> largeCallers = new PendingCallers<>();
    private final Watchers watchers = new Watchers(this);
    private final OrphanedLocks orphans = new OrphanedLocks(this);
    private final ReleaseListeners releaseListeners = new ReleaseListeners(this);
    private final DelayedLocks delayedLocks = new DelayedLocks();
    private final LeaveNotice leaveNotice = new LeaveNotice(this);

    private final HeapLimit limit;

    LocalRegistry(HeapLimit limit) {
        super(new DatabaseCounters());
        this.limit = limit;
    }

    HeapLimit limit() {
        return limit;
    }

    /**
     * Frees the rows of the previous state if memory is short while this node reads a new state from a snapshot. The
     * previous state stays readable until the new state is complete, unless the two together would take more than a
     * quarter of the heap.
     *
     * @param comingBytes memory that the new state takes so far
     * @param heapBytes maximum heap size of this JVM
     */
    void makeRoom(long comingBytes, long heapBytes) {
        DatabaseStateMachine last = serving().orElse(null);
        if (last != null
                && !last.state().isEmptied()
                && last.state().store().heldBytes() + comingBytes > heapBytes / 4) {
            last.forget();
        }
    }

    Watchers watchers() {
        return watchers;
    }

    ReleaseListeners releaseListeners() {
        return releaseListeners;
    }

    DelayedLocks delayedLocks() {
        return delayedLocks;
    }

    LeaveNotice leaveNotice() {
        return leaveNotice;
    }

    OrphanedLocks orphans() {
        return orphans;
    }

    /**
     * Returns the callers of large transactions. They receive their results directly, because encoding a response would
     * copy the rows.
     */
    PendingCallers<Consumer<CommitResult>> largeCallers() {
        return largeCallers;
    }

    /** Returns the local callers that are waiting for the outcome of a lock request. */
    PendingCallers<CompletableFuture<Outcome<LockHandle>>> callers() {
        return callers;
    }
}
