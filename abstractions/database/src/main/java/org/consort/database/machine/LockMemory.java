package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.database.DatabaseError;
import org.consort.database.LockRequest;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;

/**
 * Keeps locks and leases within the memory budget. They share the limit of the rows, but each kind has a reserve, so
 * that a full database can still be locked and cleaned up. Thread-safe.
 *
 * <p>A request is refused before it reaches the log, so all members apply the same requests whatever their budgets. A
 * member does not know the others' requests in flight, so those are limited to a few reserves at each member.
 */
final class LockMemory {

    static final int LEASE_BYTES = 256;

    private static final int LOCK_BYTES = 512;
    private static final int SCOPE_BYTES = 192;
    private static final int MIN_IN_FLIGHT_BYTES = 1 << 20;

    /** What has a reserve of its own. */
    enum Kind {
        LEASES,
        LOCKS,
        /** The locks in the tables of the distributed objects. */
        RESERVED_LOCKS
    }

    private final HeapLimit limit;
    private final AtomicLong inFlightBytes = new AtomicLong();

    LockMemory(HeapLimit limit) {
        this.limit = limit;
    }

    /** Returns the memory that a held or waiting lock takes. */
    static long bytes(LockHold hold) {
        return LOCK_BYTES + (long) hold.weight() * SCOPE_BYTES;
    }

    /** Returns the memory that all locks and leases take. */
    static long usedBytes(DatabaseState state) {
        return usedBytes(state, Kind.LEASES) + usedBytes(state, Kind.LOCKS) + usedBytes(state, Kind.RESERVED_LOCKS);
    }

    private static long usedBytes(DatabaseState state, Kind kind) {
        return kind == Kind.LEASES
                ? (long) state.store().leases().count() * LEASE_BYTES
                : state.locks().heapBytes(kind == Kind.RESERVED_LOCKS);
    }

    /** Submits the entry of a lock request, unless the budget has no room for it. */
    CompletableFuture<Outcome<ByteBuffer>> submitLock(DatabaseStateMachine at, LockRequest request, ByteBuffer entry) {
        boolean isReserved = request.scopes().size() == 1
                && Limits.isReserved(request.scopes().get(0).table());
        long weight = (long) request.scopes().size() + entry.remaining() / Limits.SCOPE_BYTES;
        return submit(at, isReserved ? Kind.RESERVED_LOCKS : Kind.LOCKS, LOCK_BYTES + weight * SCOPE_BYTES, entry);
    }

    /** Submits the entry that grants a lease, unless the budget has no room for it. */
    CompletableFuture<Outcome<ByteBuffer>> submitLease(DatabaseStateMachine at, ByteBuffer entry) {
        return submit(at, Kind.LEASES, LEASE_BYTES, entry);
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(
            DatabaseStateMachine at, Kind kind, long bytes, ByteBuffer entry) {
        MemoryBudget budget = at.context().memory();
        DatabaseState state = at.state();
        long reserveBytes = MemoryShare.reserveBytes(budget.groupBytes());
        long rowBytes = limit.isFromBudget() ? state.store().heapBytes() : 0;
        if (usedBytes(state, kind) + bytes > reserveBytes
                && rowBytes + usedBytes(state) + bytes > budget.stateLimitBytes()) {
            return CompletableFuture.completedFuture(new Outcome.Rejected<>(
                    DatabaseError.LIMIT,
                    "locks and leases use " + (usedBytes(state) >> 20)
                            + " MiB, and the smallest member's memory budget has no room for more:"
                            + " release some, delete rows, or give all members more memory"));
        }
        long before = inFlightBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > Math.max(MIN_IN_FLIGHT_BYTES, 4 * reserveBytes)) {
            inFlightBytes.addAndGet(-bytes);
            return CompletableFuture.completedFuture(new Outcome.NotExecuted<>(
                    Outcome.Reason.BUSY, "this node has too many requests for locks and leases in flight"));
        }
        CompletableFuture<Outcome<ByteBuffer>> outcome = at.context().submit(entry, Delivery.ATOMIC);
        outcome.thenRun(() -> inFlightBytes.addAndGet(-bytes));
        return outcome;
    }
}
