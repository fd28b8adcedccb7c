package org.consort.ring;

/** A member that is still in a ring which others have left. */
final class Straggler {

    private Straggler() {}

    /** True for frames that expect an answer: their sender has to be told how the ring ended. */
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
