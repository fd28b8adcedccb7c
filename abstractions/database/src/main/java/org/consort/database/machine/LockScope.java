package org.consort.database.machine;

import java.util.Arrays;
import java.util.Optional;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;

/**
 * One scope of a lock: a range of a table's keys.
 *
 * @param hold the lock that it belongs to
 * @param to the first key after it; empty if it has no end
 */
record LockScope(LockHold hold, Table table, byte[] from, Optional<byte[]> to, boolean exclusive) {

    /** The scopes that it may exclude, or wait for. */
    LockScopes others() {
        return hold.purpose == LockHold.Purpose.TURN ? table.turns : table.scopes;
    }

    /** True if it covers one key only. */
    boolean isPoint() {
        return to.isPresent()
                && to.get().length == from.length + 1
                && to.get()[from.length] == 0
                && Arrays.equals(from, 0, from.length, to.get(), 0, from.length);
    }

    /** True if it has all keys of another scope. */
    boolean covers(LockScope other) {
        return Arrays.compareUnsigned(from, other.from) <= 0
                && (to.isEmpty() || other.to.isPresent() && Arrays.compareUnsigned(other.to.get(), to.get()) <= 0);
    }

    boolean overlaps(LockScope other) {
        return (to.isEmpty() || Arrays.compareUnsigned(other.from, to.get()) < 0)
                && (other.to.isEmpty() || Arrays.compareUnsigned(from, other.to.get()) < 0);
    }

    /**
     * True if they can't be held together: they overlap, and one of them is exclusive; scopes of one owner don't
     * exclude each other.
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
