package org.consort.tcp;

import org.consort.links.handshake.HandshakeFraming;

/** The constants of the wire format; all numbers are little-endian. See docs/internals/tcp.md. */
final class WireFormat {

    /** The framing of the handshake, with the magic numbers "CSRT" and "CSRA" and wire version 1.0. */
    static final HandshakeFraming HANDSHAKE = new HandshakeFraming(0x54525343, 0x41525343, 1, 0);

    static final int LENGTH_BYTES = 4;
    /**
     * A goodbye message, sent in place of a frame's length. It means that no more data follows, and that the sender's
     * port may close although its process is still running.
     */
    static final int GOODBYE = 0x80000001;
    /** Acknowledges {@link #GOODBYE}. The end that sends it closes the connection. */
    static final int GOODBYE_ACK = 0x80000002;

    /** A control word that is sent to the dialling end, to report that more data has been received. */
    static final int PROGRESS = 0x80000003;

    private WireFormat() {}
}
