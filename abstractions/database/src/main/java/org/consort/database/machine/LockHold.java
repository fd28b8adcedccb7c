package org.consort.database.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.database.LockHandle;
import org.consort.spi.MalformedException;

/** A lock request, which is either granted or waiting. Changed only on the group's thread. */
final class LockHold implements Comparable<LockHold> {

    /** The kind of lock holder. The ordinals are stored in log entries and snapshots, so the order must not change. */
    enum Purpose {
        /** A lock that an application requested and whose handle it holds. */
        USER,
        /** A lock for the body of a pessimistic transaction. It is released when the body has run. */
        BODY,
        /**
         * A turn of an optimistic transaction. Transactions that have conflicted queue for a turn, but a turn does not
         * block plain writes.
         */
        TURN,
        /** A permit of a semaphore that an application holds. See {@link Semaphores}. */
        PERMIT;

        boolean blocksWrites() {
            return this == USER || this == BODY;
        }

        static Purpose of(int number) {
            if (number >= values().length) {
                throw new MalformedException("a lock for purpose " + number);
            }
            return values()[number];
        }
    }

    private final long lock;
    private final long owner;
    private final MemberId member;
    private final List<LockScope> scopes = new ArrayList<>();
    private Optional<Receipt> token = Optional.empty();

    /** The length of the lease in ticks, or 0 if the lock has no lease and may be held until the member leaves. */
    long lease;

    /** The lock delay in ticks, or 0 if the lock passes on as soon as its member is out of the view. */
    volatile long delay;

    /** True if the lock was lost, but still blocks other requests because its holder may be working. */
    volatile boolean isDelayed;

    /**
     * The tick at which the request times out (while it waits), or at which its lease or delay ends (after the grant),
     * or 0 if there is no deadline.
     */
    long deadline;

    Purpose purpose = Purpose.USER;
    /**
     * For a permit, the semaphore's number of permits. The request is granted when fewer permits than this are held.
     */
    int permits;

    /** The future of the caller at this member that is waiting for the lock, if any. */
    Optional<CompletableFuture<Outcome<LockHandle>>> caller = Optional.empty();

    LockHold(long lock, long owner, MemberId member) {
        this.lock = lock;
        this.owner = owner;
        this.member = member;
    }

    long lock() {
        return lock;
    }

    long owner() {
        return owner;
    }

    /** Returns true if the owner held no other lock when it requested this lock. */
    boolean isFirstOfOwner() {
        return owner == lock;
    }

    MemberId member() {
        return member;
    }

    List<LockScope> scopes() {
        return scopes;
    }

    /**
     * Returns the scopes that can conflict with other locks as shared or exclusive. A permit has none, because its
     * scope only identifies its semaphore.
     */
    List<LockScope> lockedScopes() {
        return purpose == Purpose.PERMIT ? List.of() : scopes;
    }

    /**
     * Returns how much this lock counts against {@link Limits#SCOPES}. Long keys count more, so that locks cannot fill
     * the heap.
     */
    int weight() {
        return scopes.stream()
                .mapToInt(scope -> 1
                        + (scope.from().length + scope.to().map(to -> to.length).orElse(0)) / Limits.SCOPE_BYTES)
                .sum();
    }

    /** Returns true if this lock counts against the allowance of its reserved table instead of the common limit. */
    boolean isReserved() {
        return scopes.size() == 1 && scopes.get(0).table().isReserved;
    }

    Optional<Receipt> token() {
        return token;
    }

    void granted(Receipt at) {
        token = Optional.of(at);
    }

    /** Returns the handle of a lock that was granted. */
    LockHandle handle() {
        return new LockHandle(lock, token.orElseThrow());
    }

    /** Returns true if the lock was granted, even if it is delayed by now. */
    boolean isHeld() {
        return token.isPresent();
    }

    @Override
    public int compareTo(LockHold other) {
        return Long.compare(lock, other.lock);
    }

    @Override
    public String toString() {
        return "lock " + lock + " of " + member;
    }
}
