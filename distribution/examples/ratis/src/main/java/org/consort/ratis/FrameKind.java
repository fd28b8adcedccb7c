package org.consort.ratis;

/**
 * The kinds of frames. The encoding of a frame, with field sizes in bytes, is {@code kind 1 | timeline 8 | number 8 |
 * length 4 | bytes}.
 */
enum FrameKind {
    // Ratis's requests and their replies. The number identifies the call, and the bytes are Ratis's protobuf message.
    REQUEST_VOTE,
    APPEND_ENTRIES,
    INSTALL_SNAPSHOT,
    START_LEADER_ELECTION,
    REPLY,

    /** A frame that carries a {@link Command} to the leader. */
    SUBMIT,

    /** A frame that reports that Ratis did not accept a command. */
    REJECTED,

    /**
     * A frame that notifies the receiver that it is not in the view with this number. The receiver cannot see that in
     * the log, because Ratis sends it no more entries.
     */
    REMOVED
}
