package org.consort.database.machine;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * The scopes of a table that are locked or waited for. They are indexed by state and mode, so a search for a holder
 * never visits those that wait, and a search for a shared scope never visits other shared scopes. Group's thread.
 */
final class LockScopes {

    private final ScopeIndex heldExclusive = new ScopeIndex();
    private final ScopeIndex heldShared = new ScopeIndex();
    private final ScopeIndex waitingExclusive = new ScopeIndex();
    private final ScopeIndex waitingShared = new ScopeIndex();

    boolean isEmpty() {
        return heldExclusive.isEmpty() && heldShared.isEmpty() && waitingExclusive.isEmpty() && waitingShared.isEmpty();
    }

    /** Adds a scope. It must be removed before its lock is granted, and then added again. */
    void add(LockScope scope) {
        indexOf(scope).add(scope);
    }

    void remove(LockScope scope) {
        indexOf(scope).remove(scope);
    }

    private ScopeIndex indexOf(LockScope scope) {
        if (scope.hold().isHeld()) {
            return scope.exclusive() ? heldExclusive : heldShared;
        }
        return scope.exclusive() ? waitingExclusive : waitingShared;
    }

    /** Whether any held scope matches that overlaps this one in a conflicting mode. */
    boolean anyHeld(LockScope with, Predicate<LockScope> such) {
        return heldExclusive.any(with, Long.MAX_VALUE, such)
                || with.exclusive() && heldShared.any(with, Long.MAX_VALUE, such);
    }

    /** Like {@link #anyHeld}, for the scopes of waiting requests whose ID is less than {@code before}. */
    boolean anyWaiting(LockScope with, long before, Predicate<LockScope> such) {
        return waitingExclusive.any(with, before, such) || with.exclusive() && waitingShared.any(with, before, such);
    }

    /** Whether any held scope that covers a key matches. */
    boolean anyHeldOver(byte[] key, Predicate<LockScope> such) {
        return heldExclusive.anyOver(key, such) || heldShared.anyOver(key, such);
    }

    /** The lock that keeps all other owners from a scope. */
    Optional<LockHold> exclusiveHolder(LockScope scope) {
        return heldExclusive.oldestCovering(scope);
    }

    /** The oldest waiting request that wants all of a scope for itself. */
    Optional<LockHold> firstExclusiveWaiter(LockScope scope) {
        return waitingExclusive.oldestCovering(scope);
    }
}
