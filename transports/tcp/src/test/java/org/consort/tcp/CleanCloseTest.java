package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.ResourceLeakDetector;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.CleanCloseContract;
import org.consort.testkit.transport.ForeignProcess;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a closed transport leaves no threads, sockets or buffers behind. */
class CleanCloseTest extends CleanCloseContract {

    @TempDir
    private static Path folder;

    private final ResourceLeakDetector.Level before = ResourceLeakDetector.getLevel();

    @BeforeEach
    void watch() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    @AfterEach
    void restore() {
        ResourceLeakDetector.setLevel(before);
    }

    @Override
    protected Transport open() {
        return Nodes.open(Map.of());
    }

    @Override
    protected boolean ownsThread(String name) {
        return name.startsWith("consort-tcp") || name.startsWith("globalEventExecutor");
    }

    private static Map<String, String> settings(String way) {
        if (!way.equals("tls")) {
            return Map.of("io", way);
        }
        Authority authority = new Authority(folder, "authority");
        return Nodes.tls(authority, authority.member("a", as -> as.addSanDnsName("b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "nio", "tls"})
    @Tag("full")
    void repeated_opening_and_closing_leaks_no_resources(String way) {
        Map<String, String> settings = settings(way);
        int rounds = way.equals("tls") ? 6 : 20;
        for (int round = 0; round < rounds; round++) {
            TcpTransport left = Nodes.open(settings);
            TcpTransport right = Nodes.open(settings);
            closeWhileBusy(left, right, round);
            assertEquals(0, left.buffersHeld() + right.buffersHeld(), "round " + round);
        }
    }

    @Test
    @Tag("full")
    void closing_waits_a_bounded_time_for_a_peer_that_does_not_answer() throws Exception {
        TcpTransport transport = Nodes.open(Map.of("goodbye.ms", "100"));
        RecordingHandler recorder = Nodes.recorder();
        transport.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), recorder);
        HandshakeRequest request = new HandshakeRequest(
                "g", new MemberId("mute", 1), "127.0.0.1:1", Optional.of(new MemberId("a", 1)), List.of());
        try (Socket mute = ForeignProcess.dial(transport.address())) {
            mute.getOutputStream()
                    .write(WireFormat.HANDSHAKE.request(request.encode().toBytes()));
            recorder.until("inUp mute#1");
            long start = System.nanoTime();
            transport.close();
            assertTrue(System.nanoTime() - start < 5_000_000_000L);
        }
        assertEquals(List.of(), threads());
    }
}
