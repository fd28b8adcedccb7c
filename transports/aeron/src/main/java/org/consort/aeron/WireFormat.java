package org.consort.aeron;

import org.consort.spi.transport.LinkAuthenticator;

/** The constants of the wire format; all numbers are little-endian. See docs/transports/aeron.md. */
final class WireFormat {

    /** "CSRN": the first bytes of a connection. */
    static final int HELLO_MAGIC = 0x4e525343;
    /** "CSRM": the first bytes of a response. They differ, so that a socket that is connected to itself is noticed. */
    static final int ANSWER_MAGIC = 0x4d525343;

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
    /** In the data stream, in place of a frame's length: nothing follows, and the port may close while the process still runs. */
    static final int GOODBYE = 0x80000001;

    /** On the control connection: data is on its way, wake up. */
    static final byte BELL = 1;
    /** On the control connection, to the dialling side: good-bye, send no more. */
    static final byte CONTROL_GOODBYE = 2;
    /** On the control connection: acknowledges a good-bye. */
    static final byte GOODBYE_ACK = 3;

    private WireFormat() {}
}
