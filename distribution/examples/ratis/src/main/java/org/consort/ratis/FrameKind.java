package org.consort.ratis;

/** A frame is {@code kind 1 | timeline 8 | number 8 | length 4 | bytes}. */
enum FrameKind {
    // Ratis's requests and their replies. The number identifies the call, and the bytes are Ratis's protobuf message.
    REQUEST_VOTE,
    APPEND_ENTRIES,
    INSTALL_SNAPSHOT,
    START_LEADER_ELECTION,
    REPLY,

    /** A {@link Command} for the leader. */
    SUBMIT,

    /** Ratis did not take a command. */
    REJECTED,

    /**
     * The view with this number does not contain the receiver. Ratis sends it no more entries, so it can't see that
     * itself.
     */
    REMOVED
}
