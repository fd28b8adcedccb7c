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

/** A request for locks, which is granted or waits. Group's thread. */
final class LockHold implements Comparable<LockHold> {

    /** The kind of holder. The order is that of the numbers in entries and snapshots. */
    enum Purpose {
        /** A user, who has the grant. */
        USER,
        /** The body of a transaction. It is released when the body has run. */
        BODY,
        /** The same, but plain writes continue: transactions that have disturbed each other wait for their turn. */
        TURN,
        /** A user, who has a permit of a semaphore. See {@link Semaphores}. */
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

    /** The lease in ticks; 0: until the member leaves. */
    long lease;

    /** The tick at which it ends: by its timeout while it waits, by its lease while it is held. 0: never. */
    long deadline;

    Purpose purpose = Purpose.USER;
    /** For a permit: it is granted when fewer than this many are held. */
    int permits;

    /** The caller that waits for it at this member. */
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

    /** True if its owner held nothing when it was requested. */
    boolean isFirstOfOwner() {
        return owner == lock;
    }

    MemberId member() {
        return member;
    }

    List<LockScope> scopes() {
        return scopes;
    }

    /** The scopes that conflict by their mode. That of a permit only names its semaphore. */
    List<LockScope> lockedScopes() {
        return purpose == Purpose.PERMIT ? List.of() : scopes;
    }

    /** Its weight against {@link Limits#SCOPES}. Long keys count more, so that locks can't fill the heap. */
    int weight() {
        return scopes.stream()
                .mapToInt(scope -> 1
                        + (scope.from().length + scope.to().map(to -> to.length).orElse(0)) / Limits.SCOPE_BYTES)
                .sum();
    }

    /** Whether it counts against the reserve of its table, and not against the common limit. */
    boolean isReserved() {
        return scopes.size() == 1 && scopes.get(0).table().isReserved;
    }

    Optional<Receipt> token() {
        return token;
    }

    void granted(Receipt at) {
        token = Optional.of(at);
    }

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
