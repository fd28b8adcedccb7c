package org.consort.tcp;

import org.consort.spi.transport.LinkAuthenticator;

/** The constants of the wire format; all numbers are little-endian. See docs/transports/tcp.md. */
final class WireFormat {

    /** "CSRT": the first bytes of a connection. */
    static final int HELLO_MAGIC = 0x54525343;
    /** "CSRA": the first bytes of a response. They differ, so that a socket that is connected to itself is noticed. */
    static final int ANSWER_MAGIC = 0x41525343;

    static final int MAJOR = 1;
    static final int MINOR = 0;
    static final String VERSION = MAJOR + "." + MINOR;

    /** Magic, major, minor, length of the body: the same in every version. */
    static final int HEADER_BYTES = 8;
    /** The longest body of a handshake request or response. */
    static final int BODY_LIMIT = 1024;
    /** The longest body of a message that carries a proof. */
    static final int PROOF_LIMIT = BODY_LIMIT + LinkAuthenticator.TOKEN_LIMIT;
    /** In place of a purpose: the answer to a challenge. */
    static final byte PROOF = 3;
    /** The code of a response that accepts a request. */
    static final byte ACCEPTED = 0;
    /** In place of the code of a response: the dialling node has to authenticate itself first. */
    static final byte CHALLENGE = -1;

    static final int LENGTH_BYTES = 4;
    /** In place of a frame's length: nothing follows, and the port may close while the process still runs. */
    static final int GOODBYE = 0x80000001;
    /** Acknowledges {@link #GOODBYE}. The end that sends it closes the connection. */
    static final int GOODBYE_ACK = 0x80000002;

    private WireFormat() {}
}
