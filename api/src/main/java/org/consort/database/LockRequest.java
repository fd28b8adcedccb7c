package org.consort.database;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A request for locks: all of them are granted at once, or none. Immutable.
 *
 * <p>Requests that exclude each other are granted in the order of the log. A request by an owner that holds nothing can't be
 * part of a deadlock; one that is {@link #sameOwnerAs} other locks can.
 *
 * @param scopes what is to be locked; 1 to {@value #SCOPES}
 * @param lease how long it is held at most, from its log position on, unless renewed; empty: until it is released, or the
 *     member leaves
 * @param timeout the timeout while it waits; zero: it does not wait; empty: no timeout
 * @param with a lock that the same owner already holds; empty for a new owner
 */
public record LockRequest(
        List<Scope> scopes, Optional<Duration> lease, Optional<Duration> timeout, Optional<LockHandle> with) {

    /** Maximum number of scopes of a request. */
    public static final int SCOPES = 256;

    /** Maximum lease, timeout and time to live. */
    public static final Duration LONGEST = Duration.ofDays(3650);

    /**
     * What is locked.
     *
     * @param table its table
     * @param range its keys, whether rows exist or not
     * @param exclusive false if others may also lock it, not exclusively; in either case nobody else can write there
     */
    public record Scope(String table, KeyRange range, boolean exclusive) {}

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if there is no scope, or too many, or a time is out of range
     */
    public LockRequest {
        scopes = List.copyOf(scopes);
        if (scopes.isEmpty() || scopes.size() > SCOPES) {
            throw new IllegalArgumentException(
                    "a lock request has 1 to " + SCOPES + " scopes, not " + scopes.size() + ": lock a range instead");
        }
        lease.ifPresent(time -> check("lease", time, Duration.ofMillis(1)));
        timeout.ifPresent(time -> check("timeout", time, Duration.ZERO));
    }

    private LockRequest(Scope scope) {
        this(List.of(scope), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** An exclusive lock on a key. */
    public static LockRequest exclusive(String table, Key key) {
        return exclusive(table, KeyRange.only(key));
    }

    /** An exclusive lock on a range; {@link KeyRange#all} for a whole table. */
    public static LockRequest exclusive(String table, KeyRange range) {
        return new LockRequest(new Scope(table, range, true));
    }

    /** A shared lock on a key. */
    public static LockRequest shared(String table, Key key) {
        return shared(table, KeyRange.only(key));
    }

    /** A shared lock on a range; {@link KeyRange#all} for a whole table. */
    public static LockRequest shared(String table, KeyRange range) {
        return new LockRequest(new Scope(table, range, false));
    }

    /** The same with the scopes of another. */
    public LockRequest and(LockRequest other) {
        List<Scope> all = new ArrayList<>(scopes);
        all.addAll(other.scopes);
        return new LockRequest(all, lease, timeout, with);
    }

    /** The same with a lease. */
    public LockRequest lease(Duration time) {
        return new LockRequest(scopes, Optional.of(time), timeout, with);
    }

    /** The same with a timeout. */
    public LockRequest timeout(Duration time) {
        return new LockRequest(scopes, lease, Optional.of(time), with);
    }

    /** The same for the owner of a lock that is held. */
    public LockRequest sameOwnerAs(LockHandle grant) {
        return new LockRequest(scopes, lease, timeout, Optional.of(grant));
    }

    private static void check(String what, Duration time, Duration least) {
        if (time.compareTo(least) < 0 || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "a " + what + " of " + time + ": use " + least + " to " + LONGEST.toDays() + " days");
        }
    }
}
