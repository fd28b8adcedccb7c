package org.consort.tcp;

import org.consort.links.handshake.HandshakeFraming;

/** The constants of the wire format; all numbers are little-endian. See docs/internals/tcp.md. */
final class WireFormat {

    /** The magics "CSRT" and "CSRA", and wire version 1.0. */
    static final HandshakeFraming HANDSHAKE = new HandshakeFraming(0x54525343, 0x41525343, 1, 0);

    static final int LENGTH_BYTES = 4;
    /** In place of a frame's length: nothing follows, and the port may close while the process still runs. */
    static final int GOODBYE = 0x80000001;
    /** Acknowledges {@link #GOODBYE}. The end that sends it closes the connection. */
    static final int GOODBYE_ACK = 0x80000002;

    /** To the dialling end: more data was received. */
    static final int PROGRESS = 0x80000003;

    private WireFormat() {}
}
