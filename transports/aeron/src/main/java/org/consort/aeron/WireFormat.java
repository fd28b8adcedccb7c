package org.consort.aeron;

import org.consort.links.handshake.HandshakeFraming;

/** The constants of the wire format; all numbers are little-endian. See docs/internals/aeron.md. */
final class WireFormat {

    /** The framing of the handshake, with the magic numbers "CSRN" and "CSRM" and wire version 1.0. */
    static final HandshakeFraming HANDSHAKE = new HandshakeFraming(0x4e525343, 0x4d525343, 1, 0);

    static final int LENGTH_BYTES = 4;
    /**
     * A goodbye message, sent in the data stream in place of a frame's length. It means that no more data follows, and
     * that the sender's port may close although its process is still running.
     */
    static final int GOODBYE = 0x80000001;

    /**
     * A wake-up byte (a bell), sent on the control connection to wake the receiver's event loop because data is in
     * transit.
     */
    static final byte BELL = 1;
    /** A goodbye message, sent on the control connection to the dialling side, which must then stop sending. */
    static final byte CONTROL_GOODBYE = 2;
    /** Sent on the control connection to acknowledge a goodbye message, which announces that a link is closing. */
    static final byte GOODBYE_ACK = 3;

    /** Sent on the control connection to the dialling side, to report that more data has been received. */
    static final byte PROGRESS = 4;

    private WireFormat() {}
}
