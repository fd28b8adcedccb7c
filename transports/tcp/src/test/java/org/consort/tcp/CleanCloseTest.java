package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.ResourceLeakDetector;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.links.Endpoint;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelRequest;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When close returns, nothing of the transport is left: no thread, no socket, no buffer. */
class CleanCloseTest {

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

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("consort-tcp") || name.startsWith("globalEventExecutor"))
                .toList();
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
    void opening_and_closing_again_and_again_leaves_nothing(String way) {
        Map<String, String> settings = settings(way);
        int rounds = way.equals("tls") ? 6 : 20;
        for (int round = 0; round < rounds; round++) {
            TcpTransport left = Nodes.open(settings);
            TcpTransport right = Nodes.open(settings);
            RecordingHandler atA = Nodes.recorder();
            RecordingHandler atB = Nodes.recorder();
            Channel a = left.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), atA);
            right.open(new ChannelRequest("g", new MemberId("b", 1), 100_000, 50_000_000), atB);
            MemberId b = new MemberId("b", 1);
            a.thread().execute(() -> {
                a.connect(b, right.address());
                a.connect(new MemberId("absent", 1), "localhost:1");
                a.greet("127.0.0.1:1");
            });
            atA.until("up b#1");
            Slab slab = Slab.of(ByteBuffer.allocateDirect(50_000));
            Frame frame = new Frame().putInt(1).putRange(slab, 0, 50_000);
            a.thread().execute(() -> {
                for (int i = 0; i < 50; i++) {
                    a.offer(b, frame);
                }
            });
            if (round % 2 == 0) {
                atB.untilFrame(50004);
            }
            right.close();
            left.close();
            assertEquals(List.of(), threads(), "round " + round);
            assertEquals(0, left.buffersHeld() + right.buffersHeld(), "round " + round);
            assertEquals(1, slab.holders(), "round " + round);
        }
    }

    @Test
    void closing_from_a_groups_thread_is_refused_and_not_a_deadlock() {
        TcpTransport transport = Nodes.open(Map.of());
        Channel channel =
                transport.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), Nodes.recorder());
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        channel.thread().execute(() -> thrown.set(assertThrows(IllegalStateException.class, transport::close)));
        Nodes.until("it is refused", () -> thrown.get() != null);
        transport.close();
    }

    @Test
    @Tag("full")
    void closing_waits_a_bounded_time_for_a_peer_that_does_not_answer() throws Exception {
        TcpTransport transport = Nodes.open(Map.of("goodbye.ms", "100"));
        RecordingHandler recorder = Nodes.recorder();
        transport.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), recorder);
        HandshakeRequest request = new HandshakeRequest(
                "g", new MemberId("mute", 1), "127.0.0.1:1", java.util.Optional.of(new MemberId("a", 1)), List.of());
        try (java.net.Socket mute = new java.net.Socket(
                "127.0.0.1", Endpoint.parse(transport.address()).orElseThrow().port())) {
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
