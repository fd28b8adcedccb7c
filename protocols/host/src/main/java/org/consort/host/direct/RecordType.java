package org.consort.host.direct;

/**
 * The types of the records in the byte stream from one member to another. A record is {@code [byte type][byte length of
 * the subject][int length of the payload][long id][subject][payload]}.
 *
 * <p>The id of a message or request is the total {@linkplain #cost cost} of all that were sent so far, including
 * itself. So ids also measure how far the receiver is behind. The other records have no subject, and carry the id that
 * they answer.
 */
enum RecordType {
    MESSAGE,
    REQUEST,
    REPLY,
    /** The receivers have returned from everything up to this id. */
    PROCESSED,
    /** In this record and the following ones, the payload is the detail of the failure. */
    REJECTED,
    FAILED,
    NO_RECEIVER,
    TOO_LARGE;

    static final int HEADER_BYTES = 2 + Integer.BYTES + Long.BYTES;

    /** A sender accepts no further message while the cost of the unprocessed ones is at least this. */
    static final long WINDOW_BYTES = 8 << 20;

    private static final int OVERHEAD_BYTES = 128;

    /** About the memory that a message takes while it waits. */
    static long cost(int payloadBytes) {
        return (long) payloadBytes + OVERHEAD_BYTES;
    }

    boolean isAnswer() {
        return this != MESSAGE && this != REQUEST;
    }
}
