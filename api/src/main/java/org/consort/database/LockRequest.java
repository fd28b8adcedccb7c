package org.consort.database;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/**
 * A request for one or more locks, which are granted all at once or not at all. Immutable.
 *
 * <p>Conflicting requests are granted in log order. A request can be part of a deadlock only if its owner already holds
 * other locks; see {@link #sameOwnerAs}.
 */
public final class LockRequest {

    /** Maximum number of scopes of a request. */
    public static final int MAX_SCOPES = 256;

    /** The maximum duration of a lease, a timeout or a time to live. */
    public static final Duration MAX_DURATION = Duration.ofDays(3650);

    /**
     * A range of keys to lock.
     *
     * @param table the table's name
     * @param range the keys, whether or not their rows exist
     * @param exclusive false for a shared lock, which other owners may hold at the same time. Both kinds of lock block
     *     writes by anyone else
     */
    public record Scope(String table, KeyRange range, boolean exclusive) {}

    private final List<Scope> scopes;
    private final Optional<Duration> lease;
    private final Optional<Duration> timeout;
    private final Optional<LockHandle> heldLock;
    private final Optional<Duration> lockDelay;

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if there is no scope, or too many, or a time is out of range
     */
    @Provisional
    public LockRequest(
            List<Scope> scopes, Optional<Duration> lease, Optional<Duration> timeout, Optional<LockHandle> heldLock) {
        this(scopes, lease, timeout, heldLock, Optional.empty());
    }

    private LockRequest(
            List<Scope> scopes,
            Optional<Duration> lease,
            Optional<Duration> timeout,
            Optional<LockHandle> heldLock,
            Optional<Duration> lockDelay) {
        scopes = List.copyOf(scopes);
        if (scopes.isEmpty() || scopes.size() > MAX_SCOPES) {
            throw new IllegalArgumentException("a lock request must have 1 to " + MAX_SCOPES + " scopes, not "
                    + scopes.size() + ": lock a range instead");
        }
        lease.ifPresent(time -> check("lease", time, Duration.ofMillis(1)));
        timeout.ifPresent(time -> check("timeout", time, Duration.ZERO));
        lockDelay.ifPresent(time -> check("lock delay", time, Duration.ZERO));
        this.scopes = scopes;
        this.lease = lease;
        this.timeout = timeout;
        this.heldLock = heldLock;
        this.lockDelay = lockDelay;
    }

    private LockRequest(Scope scope) {
        this(List.of(scope), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** What to lock; 1 to {@value #MAX_SCOPES} scopes. */
    public List<Scope> scopes() {
        return scopes;
    }

    /**
     * The maximum time for which the lock is held, unless it is renewed. If empty, the lock is held until it is
     * released or the member leaves.
     */
    public Optional<Duration> lease() {
        return lease;
    }

    /** The maximum time to wait for the lock. Zero means not to wait, and empty means to wait indefinitely. */
    public Optional<Duration> timeout() {
        return timeout;
    }

    /** A lock that the same owner already holds; empty for a new owner. */
    public Optional<LockHandle> heldLock() {
        return heldLock;
    }

    /**
     * The {@linkplain Database#lock lock delay}. If empty, the setting {@code database.lock.delay.ms} of the requesting
     * node applies.
     */
    @Provisional
    public Optional<Duration> lockDelay() {
        return lockDelay;
    }

    /** Returns a request for an exclusive lock on a key. */
    public static LockRequest exclusive(String table, Key key) {
        return exclusive(table, KeyRange.only(key));
    }

    /** An exclusive lock on a range; {@link KeyRange#all} for a whole table. */
    public static LockRequest exclusive(String table, KeyRange range) {
        return new LockRequest(new Scope(table, range, true));
    }

    /** Returns a request for a shared lock on a key. */
    public static LockRequest shared(String table, Key key) {
        return shared(table, KeyRange.only(key));
    }

    /** A shared lock on a range; {@link KeyRange#all} for a whole table. */
    public static LockRequest shared(String table, KeyRange range) {
        return new LockRequest(new Scope(table, range, false));
    }

    /** Returns a copy that also locks the scopes of another request. */
    public LockRequest and(LockRequest other) {
        List<Scope> all = new ArrayList<>(scopes);
        all.addAll(other.scopes);
        return new LockRequest(all, lease, timeout, heldLock, lockDelay);
    }

    /** Returns a copy that requests the lock with a lease of the given duration. */
    public LockRequest lease(Duration time) {
        return new LockRequest(scopes, Optional.of(time), timeout, heldLock, lockDelay);
    }

    /** Returns a copy with the given maximum time to wait for the lock. */
    public LockRequest timeout(Duration time) {
        return new LockRequest(scopes, lease, Optional.of(time), heldLock, lockDelay);
    }

    /** Returns a copy that belongs to the owner of a lock that is already held. */
    public LockRequest sameOwnerAs(LockHandle handle) {
        return new LockRequest(scopes, lease, timeout, Optional.of(handle), lockDelay);
    }

    /**
     * Returns a copy with the given {@linkplain Database#lock lock delay}. With zero, the lock passes on as soon as its
     * member is excluded.
     */
    @Provisional
    public LockRequest lockDelay(Duration time) {
        return new LockRequest(scopes, lease, timeout, heldLock, Optional.of(time));
    }

    private static void check(String what, Duration time, Duration least) {
        if (time.compareTo(least) < 0 || time.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException(
                    "invalid " + what + " " + time + ": use " + least + " to " + MAX_DURATION.toDays() + " days");
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LockRequest that
                && scopes.equals(that.scopes)
                && lease.equals(that.lease)
                && timeout.equals(that.timeout)
                && heldLock.equals(that.heldLock)
                && lockDelay.equals(that.lockDelay);
    }

    @Override
    public int hashCode() {
        return Objects.hash(scopes, lease, timeout, heldLock, lockDelay);
    }

    @Override
    public String toString() {
        return "LockRequest[scopes=%s, lease=%s, timeout=%s, heldLock=%s, lockDelay=%s]"
                .formatted(scopes, lease, timeout, heldLock, lockDelay);
    }
}
