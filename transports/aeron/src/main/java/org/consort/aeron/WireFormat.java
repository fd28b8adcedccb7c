package org.consort.aeron;

import org.consort.links.handshake.HandshakeFraming;

/** The constants of the wire format; all numbers are little-endian. See docs/internals/aeron.md. */
final class WireFormat {

    /** The magics "CSRN" and "CSRM", and wire version 1.0. */
    static final HandshakeFraming HANDSHAKE = new HandshakeFraming(0x4e525343, 0x4d525343, 1, 0);

    static final int LENGTH_BYTES = 4;
    /**
     * In the data stream, in place of a frame's length: nothing follows, and the port may close while the process still
     * runs.
     */
    static final int GOODBYE = 0x80000001;

    /** On the control connection: data is on its way, wake up. */
    static final byte BELL = 1;
    /** On the control connection, to the dialling side: goodbye, send no more. */
    static final byte CONTROL_GOODBYE = 2;
    /** On the control connection: acknowledges a goodbye. */
    static final byte GOODBYE_ACK = 3;

    /** On the control connection, to the dialling side: more data was received. */
    static final byte PROGRESS = 4;

    private WireFormat() {}
}
