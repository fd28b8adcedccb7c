package org.consort.aeron;

import java.nio.ByteBuffer;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * A fuzz target that decodes arbitrary bytes both as a handshake request from an untrusted client and as a handshake
 * response from an untrusted node.
 */
public final class FuzzedHandshakes {

    private FuzzedHandshakes() {}

    /** Runs the fuzz target on one input. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        tryAll(() -> WireFormat.HANDSHAKE
                .nextRequest(ByteBuffer.wrap(bytes), HandshakeFraming.REQUEST_LIMIT_BYTES)
                .ifPresent(message -> HandshakeRequest.decode(message.body())));
        tryAll(() -> WireFormat.HANDSHAKE
                .nextResponse(ByteBuffer.wrap(bytes))
                .ifPresent(message -> HandshakeResponse.decode(message.body())));
        tryAll(() -> DataStream.of(HandshakeResponse.decode(ByteReader.of(bytes))));
    }

    private static void tryAll(Runnable attempt) {
        try {
            attempt.run();
        } catch (MalformedException expected) {
            if (expected.getMessage().isEmpty()) {
                throw new IllegalStateException("bad input without a reason", expected);
            }
        }
    }
}
