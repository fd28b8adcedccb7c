package org.consort.views;

import java.util.Optional;

/**
 * The message types of the view agreement. The type is the first byte of a frame. The codes start at 0x60, because
 * corrupt frames often begin with small numbers.
 */
enum MessageKind {
    /** A frame of the {@link BlockOrdering}. */
    ORDERING(0x60),
    /**
     * To the coordinator: requests a view change. It lists the sender's suspects and the pending joins and leaves, or
     * reports that the sender is frozen by a ballot that no member is coordinating any more.
     */
    REQUEST(0x61),
    /** From the coordinator: asks the receiver to stop ordering (freeze), and to report the blocks that it holds. */
    FLUSH(0x62),
    REPORT(0x63),
    PROPOSE(0x64),
    ACCEPT(0x65),
    /** Announces the decided proposal that ended the receiver's view. */
    INSTALL(0x66),
    /** Announces the sender's current view, which is given in the frame's header. */
    ANNOUNCE(0x67),
    /**
     * Notifies the receiver that it is excluded, because it is so far behind that the blocks that it would have to
     * deliver are no longer kept.
     */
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
