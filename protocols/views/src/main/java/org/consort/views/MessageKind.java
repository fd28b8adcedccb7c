package org.consort.views;

import java.util.Optional;

/**
 * The kind of a frame: its first byte. The codes start at 0x60, since corrupt frames often begin with small numbers.
 */
enum MessageKind {
    /** A frame of the {@link BlockOrdering}. */
    ORDERING(0x60),
    /**
     * To the coordinator: whom this member suspects, who wants to join or leave, or that this member is frozen and
     * nobody leads a view change.
     */
    REQUEST(0x61),
    /** From the coordinator: freeze, and report what you hold. */
    FLUSH(0x62),
    REPORT(0x63),
    PROPOSE(0x64),
    ACCEPT(0x65),
    /** How the view of the receiver ended. */
    INSTALL(0x66),
    /** Announces the sender's view in its header. */
    ANNOUNCE(0x67),
    /** The receiver is excluded, and no member keeps what it would have to deliver. */
    OUTDATED(0x68);

    private static final MessageKind[] ALL = values();

    private final int code;

    MessageKind(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static Optional<MessageKind> of(int code) {
        int at = code - ALL[0].code;
        return at >= 0 && at < ALL.length ? Optional.of(ALL[at]) : Optional.empty();
    }
}
