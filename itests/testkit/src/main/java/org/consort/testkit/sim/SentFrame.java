package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/** Converts a protocol's frame to the bytes that a link would send. */
public final class SentFrame {

    private SentFrame() {}

    /**
     * Returns a copy of the frame's bytes.
     *
     * @throws IllegalArgumentException if the frame is too long for a link. This catches protocols that put all pending
     *     data into one frame, and so fail under load
     */
    public static ByteBuffer bytes(Frame frame) {
        if (frame.length() > ProtocolContext.FRAME_LIMIT_BYTES) {
            throw new IllegalArgumentException(
                    "a frame of " + frame.length() + " bytes; the limit is " + ProtocolContext.FRAME_LIMIT_BYTES);
        }
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return bytes.flip();
    }
}
