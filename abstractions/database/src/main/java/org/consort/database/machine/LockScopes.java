package org.consort.database.machine;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * The scopes of a table that are locked or waited for. They are indexed by state and mode, so a search for holders
 * never visits waiting requests, and a search for conflicts with a shared scope never visits other shared scopes.
 * Accessed only on the group's thread.
 */
final class LockScopes {

    private final ScopeIndex heldExclusive = new ScopeIndex();
    private final ScopeIndex heldShared = new ScopeIndex();
    private final ScopeIndex waitingExclusive = new ScopeIndex();
    private final ScopeIndex waitingShared = new ScopeIndex();

    boolean isEmpty() {
        return heldExclusive.isEmpty() && heldShared.isEmpty() && waitingExclusive.isEmpty() && waitingShared.isEmpty();
    }

    /**
     * Adds a scope. When its lock is granted, the caller must remove the scope before the grant and add it again
     * afterwards, because it moves to another index.
     */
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

    /** Returns true if a held scope overlaps the given scope in a conflicting mode and satisfies the predicate. */
    boolean anyHeld(LockScope with, Predicate<LockScope> such) {
        return heldExclusive.any(with, Long.MAX_VALUE, such)
                || with.exclusive() && heldShared.any(with, Long.MAX_VALUE, such);
    }

    /** Like {@link #anyHeld}, for the scopes of waiting requests whose ID is less than {@code before}. */
    boolean anyWaiting(LockScope with, long before, Predicate<LockScope> such) {
        return waitingExclusive.any(with, before, such) || with.exclusive() && waitingShared.any(with, before, such);
    }

    /** Returns true if a held scope covers the key and satisfies the predicate. */
    boolean anyHeldOver(byte[] key, Predicate<LockScope> such) {
        return heldExclusive.anyOver(key, such) || heldShared.anyOver(key, such);
    }

    /** Returns the held exclusive lock that covers the whole scope, if any. */
    Optional<LockHold> exclusiveHolder(LockScope scope) {
        return heldExclusive.oldestCovering(scope);
    }

    /** Returns the oldest waiting request for an exclusive lock that covers the whole scope, if any. */
    Optional<LockHold> firstExclusiveWaiter(LockScope scope) {
        return waitingExclusive.oldestCovering(scope);
    }
}
