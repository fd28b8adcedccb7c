package org.consort.host.direct;

/**
 * The types of the records in the byte stream from one member to another. A record is {@code [byte type][byte length of
 * the subject][int length of the payload][long id][subject][payload]}.
 *
 * <p>The id of a message or request is the total {@linkplain #cost cost} of all messages and requests that were sent so
 * far, including itself. So ids also measure how far the receiver is behind. The other records have no subject, and
 * carry the id of the message or request that they answer.
 */
enum RecordType {
    MESSAGE,
    REQUEST,
    REPLY,
    /** Reports that the receivers have processed all messages and requests up to this id. */
    PROCESSED,
    /**
     * Reports that the receiver has rejected the message. For this type and the following types, the payload describes
     * the failure.
     */
    REJECTED,
    FAILED,
    NO_RECEIVER,
    TOO_LARGE;

    static final int HEADER_BYTES = 2 + Integer.BYTES + Long.BYTES;

    /**
     * The flow-control window. A sender accepts no further message while the total cost of its unprocessed messages is
     * at least this large.
     */
    static final long WINDOW_BYTES = 8 << 20;

    private static final int OVERHEAD_BYTES = 128;

    /** Returns the approximate memory that a message with the given payload size occupies while it waits. */
    static long cost(int payloadBytes) {
        return (long) payloadBytes + OVERHEAD_BYTES;
    }

    boolean isAnswer() {
        return this != MESSAGE && this != REQUEST;
    }
}
