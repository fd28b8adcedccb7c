package org.consort.database;

/** The reason why the database rejected a request. A rejected request has had no effect. */
public enum DatabaseError implements org.consort.ErrorCode {
    /** There is no table of this name. */
    NO_SUCH_TABLE,
    /** There already is a table of this name. */
    TABLE_EXISTS,
    /** A condition does not hold: the row or range is not as the request expects. */
    CONFLICT,
    /** Another owner's lock blocks the request. */
    LOCKED,
    /**
     * The token belongs to a lock that is not held. It may have been released, its lease may have expired, or its
     * member may have left.
     */
    STALE_TOKEN,
    /**
     * The lock that the request names is held, but the request writes keys that the lock does not cover exclusively.
     */
    NOT_COVERED,
    /**
     * Waiting for the lock would have created a cycle of owners that wait for each other (a deadlock). This request was
     * chosen as the victim.
     */
    DEADLOCK,
    /** The lock was not granted before the timeout of the request. */
    TIMED_OUT,
    /** The table would exceed its quota. Writes succeed again after rows are deleted or expire. */
    QUOTA,
    /** The revision is older than the oldest one that is kept. */
    COMPACTED,
    /** A fixed limit is reached: the number of tables, of locks, of leases, or of rows in one request. */
    LIMIT,
    /** The body of the transaction threw an exception. */
    BODY_FAILED,
    /** The entry is malformed: it came from another version of Consort, or from an attacker. */
    MALFORMED,
    /** The table has no lease with this ID. It may have expired, or have been revoked. */
    NO_SUCH_LEASE,
    /** The table already has a lease with this ID. */
    LEASE_EXISTS,
    /** The requested revision is greater than the current revision of the database. */
    FUTURE_REVISION
}
