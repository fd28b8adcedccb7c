package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.CleanCloseContract;
import org.consort.testkit.transport.ForeignProcess;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a closed transport leaves no threads, files or memory mappings behind. */
class CleanCloseTest extends CleanCloseContract {

    @Override
    protected Transport open() {
        return Nodes.open(Map.of());
    }

    @Override
    protected boolean ownsThread(String name) {
        return name.contains("aeron");
    }

    /**
     * Returns the media driver files that are memory-mapped in this process, or an empty list if the operating system
     * has no {@code /proc/self/maps}.
     */
    private static List<String> mappings() {
        Path maps = Path.of("/proc/self/maps");
        try {
            return Files.exists(maps)
                    ? Files.readAllLines(maps).stream()
                            .filter(line -> line.contains("consort-aeron"))
                            .toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("full")
    void opening_and_closing_twenty_times_leaks_no_resources() {
        for (int round = 0; round < 20; round++) {
            AeronTransport left = Nodes.open(Map.of());
            AeronTransport right = Nodes.open(Map.of());
            closeWhileBusy(left, right, round);
            assertEquals(List.of(), mappings(), "round " + round);
        }
    }

    /**
     * The connecting node may already consider the link to be up. Without a goodbye, it would mistake the closed port
     * for a crash.
     */
    @Test
    void closing_also_sends_a_goodbye_on_a_link_that_is_still_being_established() throws Exception {
        AeronTransport transport = Nodes.open(Map.of());
        transport.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), Nodes.recorder());
        HandshakeRequest request = new HandshakeRequest(
                "g", new MemberId("b", 1), "127.0.0.1:1", Optional.of(new MemberId("a", 1)), List.of(1 << 20));
        try (Socket dialler = ForeignProcess.dial(transport.address())) {
            dialler.getOutputStream()
                    .write(WireFormat.HANDSHAKE.request(request.encode().toBytes()));
            byte[] header = dialler.getInputStream().readNBytes(HandshakeFraming.HEADER_BYTES);
            dialler.getInputStream().readNBytes(header[6] & 0xff);
            transport.close();
            assertEquals(WireFormat.CONTROL_GOODBYE, dialler.getInputStream().read());
        }
    }

    @Test
    @Tag("full")
    void closing_waits_a_bounded_time_for_a_peer_that_does_not_answer() throws Exception {
        AeronTransport transport = Nodes.open(Map.of("goodbye.ms", "100"));
        RecordingHandler recorder = Nodes.recorder();
        transport.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), recorder);
        HandshakeRequest request = new HandshakeRequest(
                "g", new MemberId("mute", 1), "127.0.0.1:1", Optional.of(new MemberId("a", 1)), List.of(1 << 20));
        try (Socket mute = ForeignProcess.dial(transport.address())) {
            mute.getOutputStream()
                    .write(WireFormat.HANDSHAKE.request(request.encode().toBytes()));
            long start = System.nanoTime();
            transport.close();
            assertTrue(System.nanoTime() - start < 5_000_000_000L);
        }
        assertEquals(List.of(), threads());
    }
}
