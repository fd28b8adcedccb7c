package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/** A frame of a protocol as a link takes it. */
public final class SentFrame {

    private SentFrame() {}

    /**
     * Its bytes, copied, from position 0 to the limit.
     *
     * @throws IllegalArgumentException if it is longer than a link takes: a machine that puts everything that waits
     *     into one frame works only until there is load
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
