package org.consort.memory;

/** The reason why the shared memory rejected a request. A rejected request has had no effect. */
public enum MemoryError implements org.consort.ErrorCode {
    /** There is no region of this name, or it was dropped in the meantime. */
    NO_SUCH_REGION,
    /** A region of this name already exists, with another size. */
    REGION_EXISTS,
    /** The total size of all regions would exceed the limit of the node that sent the request. */
    QUOTA,
    /** Some of the accessed bytes lie outside the region. */
    OUT_OF_RANGE,
    /** The offset of an atomic operation is not a multiple of the number's width. */
    MISALIGNED,
    /** Other parties are waiting at the barrier with a different number of parties. */
    PARTIES_MISMATCH,
    /** The party was withdrawn from the barrier. */
    WITHDRAWN,
    /**
     * A member that was, or may have been, a party of the barrier has left the view. Arrive again to wait for a
     * replacement.
     */
    PARTY_LEFT,
    /**
     * A fixed limit is reached: the number of regions, the number of parties that wait at barriers, or the size of a
     * session's write set.
     */
    LIMIT,
    /** The entry is malformed: it came from another version of Consort, or from an attacker. */
    MALFORMED
}
