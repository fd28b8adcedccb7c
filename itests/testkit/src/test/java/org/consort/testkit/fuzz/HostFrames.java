package org.consort.testkit.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.consort.host.base.wire.ForceFrame;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.base.wire.StackEntry;
import org.consort.host.base.wire.ViewCodec;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * A fuzz target for the host's frame decoders. The first byte of the input selects the decoder for the remaining bytes.
 * Each input must either be decoded or be rejected as malformed.
 */
public final class HostFrames {

    private static final List<Consumer<byte[]>> READERS = List.of(
            bytes -> JoinRequest.read(ByteReader.of(bytes)),
            bytes -> JoinResponse.read(ByteReader.of(bytes)),
            bytes -> Heartbeat.read(ByteReader.of(bytes)),
            bytes -> StackEntry.read(ByteReader.of(bytes)),
            bytes -> ForceFrame.read(ByteReader.of(bytes)),
            bytes -> LogAnnouncement.read(ByteReader.of(bytes)),
            bytes -> ViewCodec.readView(ByteReader.of(bytes)),
            bytes -> ModuleVersion.parse(new String(bytes, StandardCharsets.UTF_8)));

    private HostFrames() {}

    /** Runs the fuzz target on one input. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        if (bytes.length == 0) {
            return;
        }
        byte[] rest = java.util.Arrays.copyOfRange(bytes, 1, bytes.length);
        try {
            READERS.get((bytes[0] & 0xff) % READERS.size()).accept(rest);
        } catch (MalformedException expected) {
            if (String.valueOf(expected.getMessage()).isEmpty()) {
                throw new IllegalStateException("a bad frame without a reason", expected);
            }
        }
    }
}
