package org.consort.database.machine;

import java.util.Arrays;
import java.util.Optional;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;

/**
 * One scope of a lock: a range of a table's keys.
 *
 * @param hold the lock that the scope belongs to
 * @param to the first key after the range; empty if the range is unbounded
 */
record LockScope(LockHold hold, Table table, byte[] from, Optional<byte[]> to, boolean exclusive) {

    /**
     * Returns the table's index of the scopes that can conflict with this scope. Turns have a separate index from other
     * locks.
     */
    LockScopes others() {
        return hold.purpose == LockHold.Purpose.TURN ? table.turns : table.scopes;
    }

    /** Returns true if this scope covers exactly one key. */
    boolean isPoint() {
        return to.isPresent()
                && to.get().length == from.length + 1
                && to.get()[from.length] == 0
                && Arrays.equals(from, 0, from.length, to.get(), 0, from.length);
    }

    /** Returns true if this scope includes all keys of the other scope. */
    boolean covers(LockScope other) {
        return Arrays.compareUnsigned(from, other.from) <= 0
                && (to.isEmpty() || other.to.isPresent() && Arrays.compareUnsigned(other.to.get(), to.get()) <= 0);
    }

    boolean overlaps(LockScope other) {
        return (to.isEmpty() || Arrays.compareUnsigned(other.from, to.get()) < 0)
                && (other.to.isEmpty() || Arrays.compareUnsigned(from, other.to.get()) < 0);
    }

    /**
     * Returns true if the two scopes cannot be held at the same time: they overlap, at least one is exclusive, and they
     * have different owners.
     */
    boolean excludes(LockScope other) {
        return hold.owner() != other.hold.owner() && (exclusive || other.exclusive) && overlaps(other);
    }

    KeyRange range() {
        return new KeyRange(Key.of(from), to.map(Key::of));
    }

    LockRequest.Scope scope() {
        return new LockRequest.Scope(table.name, range(), exclusive);
    }
}
