package org.consort.database;

/** Why the database rejected a request. Nothing of a rejected request has been done, and nothing was lost. */
public enum DatabaseError implements org.consort.ErrorCode {
    /** There is no table of this name. */
    NO_SUCH_TABLE,
    /** There already is a table of this name. */
    TABLE_EXISTS,
    /** A condition does not hold: the row or range is not as the request expects. */
    CONFLICT,
    /** Another owner's lock blocks the request. */
    LOCKED,
    /** The token belongs to a lock that is not held any more, or never was: it was released, its lease expired, or its member left. */
    STALE_TOKEN,
    /** The lock that the request names is held, but does not exclusively cover what the request writes. */
    NOT_COVERED,
    /** The lock would have closed a cycle of owners that wait for each other; this request is the victim. */
    DEADLOCK,
    /** The lock was not granted before the timeout of the request. */
    TIMED_OUT,
    /** The table would have more bytes than its quota allows; clears by itself as rows are deleted or expire. */
    QUOTA,
    /** The revision is older than the oldest one that is kept. */
    COMPACTED,
    /** A limit that all members share is reached: of tables, of locks, of rows of one request. */
    LIMIT,
    /** The body of the transaction threw. */
    BODY_FAILED,
    /** The entry is malformed: it came from another version of Consort, or from an attacker. */
    MALFORMED
}
