package org.consort.ring;

/** A helper for stragglers, which are members that are still in a ring that the other members have already left. */
final class Straggler {

    private Straggler() {}

    /**
     * Returns true if a frame of this type expects a response. A straggler that sends such a frame must be told how the
     * ring ended.
     */
    static boolean asks(int kind) {
        return switch (kind) {
            case MessageKind.FLUSH,
                    MessageKind.PROPOSE,
                    MessageKind.REQUEST,
                    MessageKind.QUERY,
                    MessageKind.HELLO,
                    MessageKind.PROBE,
                    MessageKind.READ -> true;
            default -> false;
        };
    }
}
