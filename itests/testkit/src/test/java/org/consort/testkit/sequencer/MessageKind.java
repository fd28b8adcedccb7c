package org.consort.testkit.sequencer;

import org.consort.spi.MalformedException;

/** The type of a {@link Sequencer} frame, which is encoded in the frame's first byte. */
enum MessageKind {
    SUBMIT,
    DATA,
    ACK,
    STABLE,
    FLUSH,
    REPORT,
    PROPOSE,
    ACCEPTED,
    INSTALL,
    WANT,
    EXCLUDED,
    PING;

    static MessageKind of(int code) {
        if (code < 0 || code >= values().length) {
            throw new MalformedException("kind " + code);
        }
        return values()[code];
    }
}
