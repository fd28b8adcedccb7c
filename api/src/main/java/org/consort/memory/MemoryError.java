package org.consort.memory;

/** Why the memory rejected a request. Nothing of a rejected request has been done, and nothing was lost. */
public enum MemoryError implements org.consort.ErrorCode {
    /** There is no region of this name, or it was dropped in the meantime. */
    NO_SUCH_REGION,
    /** A region of this name already exists, with another size. */
    REGION_EXISTS,
    /** The total size of all regions would exceed the limit of the node that sent the request. */
    QUOTA,
    /** Some of the bytes are not in the region. */
    OUT_OF_RANGE,
    /** The offset of an atomic operation is not a multiple of the number's width. */
    MISALIGNED,
    /** Others wait at the barrier for another number of parties. */
    PARTIES_DIFFER,
    /** The party was withdrawn from the barrier. */
    WITHDRAWN,
    /** A limit that all members share is reached: of regions, or of parties that wait at barriers. */
    LIMIT,
    /** The entry is malformed: it came from another version of Consort, or from an attacker. */
    MALFORMED
}
