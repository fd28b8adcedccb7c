package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.consort.MemberId;
import org.consort.links.Endpoint;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.RecordingHandler;
import org.consort.testkit.transport.SecureTransports;
import org.consort.testkit.transport.TcpProxy;
import org.consort.testkit.transport.UdpProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates an attacker between two members who reads, replays, modifies and forges datagrams. At each security level,
 * the node survives and the link recovers. On a protected link, no forged frame is ever delivered.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "it binds 127.0.0.2")
class WireAttackTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);
    private static final String SECRET = "the attacked group's secret";
    private static final String PAYLOAD = "attack at dawn, by the northern gate";

    enum Level {
        NONE,
        AUTHENTICATED,
        ENCRYPTED
    }

    private final AtomicInteger forged = new AtomicInteger();
    private final RecordingHandler atA = Nodes.recorder();
    private final RecordingHandler atB = Nodes.recorder();
    private final AeronTransport friend = Nodes.open(Map.of());
    private final AeronTransport victim = Nodes.open(Map.of());
    private Channel a;
    private TcpProxy control;
    private UdpProxy proxy;
    private int said;

    /**
     * Starts the proxies on the same port as the victim, but on another loopback address, so that the handshake does
     * not need to be rewritten.
     */
    @BeforeEach
    void listen() throws IOException {
        int port = Endpoint.parse(victim.address()).orElseThrow().port();
        InetSocketAddress between = new InetSocketAddress(InetAddress.getByName("127.0.0.2"), port);
        control = new TcpProxy(victim.address(), between);
        proxy = new UdpProxy(between, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    @AfterEach
    void close() {
        friend.close();
        victim.close();
        control.close();
        proxy.close();
    }

    private void link(Level level) {
        open(at(level, victim), B, atB);
        a = open(at(level, friend), A, atA);
        a.thread().execute(() -> a.connect(B, control.address()));
        atA.until("up " + B);
        atB.until("inUp " + A);
        once(PAYLOAD);
    }

    /** Sends a frame over a link that is up, and waits until it arrives. */
    private void once(String text) {
        int before = atB.frames().size();
        a.thread().execute(() -> a.offer(B, new Frame().putCopy(utf8(text))));
        atB.untilFrames(before + 1);
        assertEquals(text, atB.texts().get(before));
    }

    private Transport at(Level level, Transport bare) {
        return switch (level) {
            case NONE -> bare;
            case AUTHENTICATED -> SecureTransports.authenticated(bare, SECRET);
            case ENCRYPTED -> SecureTransports.encrypted(bare, SECRET, forged::incrementAndGet);
        };
    }

    private static Channel open(Transport transport, MemberId self, RecordingHandler recorder) {
        return transport.open(new ChannelRequest("g", self, 10_000, 50_000_000), recorder);
    }

    /** Keeps sending a new text until it arrives, over either the current link or a new link. */
    private void offerText() {
        String text = PAYLOAD + " " + ++said;
        Nodes.until("'" + text + "' arrives", () -> {
            a.thread().execute(() -> a.offer(B, new Frame().putCopy(utf8(text))));
            return atB.texts().contains(text);
        });
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Asserts that only frames that member a sent were delivered. */
    private void nothingForged() {
        for (String text : atB.texts()) {
            assertTrue(text.startsWith(PAYLOAD), text);
        }
    }

    private static boolean carriesData(byte[] datagram) {
        return datagram.length > DataHeaderFlyweight.HEADER_LENGTH
                && new UnsafeBuffer(datagram).getShort(HeaderFlyweight.TYPE_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN)
                        == HeaderFlyweight.HDR_TYPE_DATA;
    }

    /** Returns a copy of the last data datagram that was sent to the victim. */
    private byte[] recorded() {
        List<byte[]> all =
                proxy.captured().stream().filter(WireAttackTest::carriesData).toList();
        return all.get(all.size() - 1).clone();
    }

    /** Returns a forged datagram that directly follows the last captured datagram, in the same stream and session. */
    private byte[] next(byte[] payload) {
        byte[] last = recorded();
        byte[] datagram = new byte[BitUtil.align(DataHeaderFlyweight.HEADER_LENGTH + payload.length, 32)];
        System.arraycopy(last, 0, datagram, 0, DataHeaderFlyweight.HEADER_LENGTH);
        System.arraycopy(payload, 0, datagram, DataHeaderFlyweight.HEADER_LENGTH, payload.length);
        DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(datagram));
        header.termOffset(header.termOffset() + last.length);
        header.frameLength(DataHeaderFlyweight.HEADER_LENGTH + payload.length);
        return datagram;
    }

    private static byte[] frame(String text) {
        ByteBuffer frame = ByteBuffer.allocate(4 + text.length()).order(ByteOrder.LITTLE_ENDIAN);
        return frame.putInt(text.length()).put(utf8(text)).array();
    }

    @Test
    void encrypted_payload_is_not_visible_on_the_wire() {
        link(Level.ENCRYPTED);
        assertTrue(proxy.captured().stream().anyMatch(WireAttackTest::carriesData));
        assertFalse(TcpProxy.text(proxy.captured()).contains("northern") || control.hasCaptured("northern"));
    }

    @Test
    void payload_that_is_only_authenticated_is_visible_on_the_wire() {
        link(Level.AUTHENTICATED);
        assertTrue(TcpProxy.text(proxy.captured()).contains("northern"));
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    void replayed_datagrams_are_not_delivered_again(Level level) {
        link(level);
        once(PAYLOAD + " again");
        for (int times = 0; times < 3; times++) {
            proxy.captured().forEach(proxy::send);
        }
        once(PAYLOAD + " end");
        assertEquals(3, atB.frames().size());
        assertEquals(0, atB.count("inDown"));
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    void link_recovers_from_bits_flipped_on_the_wire(Level level) {
        link(level);
        Random random = new Random(11);
        AtomicInteger left = new AtomicInteger(20);
        proxy.change(bytes -> {
            if (carriesData(bytes) && left.getAndDecrement() > 0) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            return bytes;
        });
        for (int i = 0; i < 25; i++) {
            a.thread().execute(() -> a.offer(B, new Frame().putCopy(utf8(PAYLOAD + " bits"))));
        }
        Nodes.until("all are changed", () -> {
            a.thread().execute(() -> a.offer(B, new Frame().putCopy(utf8(PAYLOAD + " bits"))));
            return left.get() <= 0;
        });
        offerText();
        if (level != Level.NONE) {
            nothingForged();
        }
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    void frame_injected_into_an_established_stream_is_delivered_only_on_an_unprotected_link(Level level) {
        link(level);
        proxy.send(next(frame("retreat")));
        if (level == Level.NONE) {
            Nodes.until("it is taken for a's", () -> atB.texts().contains("retreat"));
            // The forged message now occupies the position of member a's next message in Aeron's log. Reconnect, as the
            // group would do with such a link.
            a.thread().execute(() -> {
                a.disconnect(B);
                a.connect(B, control.address());
            });
        } else {
            atB.until("inDown " + A);
            atB.until("inUp " + A, 2);
            nothingForged();
        }
        offerText();
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    void datagrams_with_a_wrong_frame_length_are_dropped_before_they_reach_the_log_buffer(Level level) {
        link(level);
        int[] lengths = {Integer.MAX_VALUE, Integer.MAX_VALUE - 40, 1 << 20, 4096, -1, Integer.MIN_VALUE, 31, 1};
        for (int length : lengths) {
            byte[] datagram = next(frame("retreat"));
            new DataHeaderFlyweight(new UnsafeBuffer(datagram)).frameLength(length);
            proxy.send(datagram);
        }
        byte[] padding = next(new byte[0]);
        new DataHeaderFlyweight(new UnsafeBuffer(padding))
                .frameLength(Integer.MAX_VALUE)
                .headerType(HeaderFlyweight.HDR_TYPE_PAD);
        proxy.send(padding);
        Nodes.until("all are counted", () -> Nodes.counter(victim, "datagrams.bad") == lengths.length + 1);
        offerText();
        nothingForged();
        assertEquals(0, atB.count("inDown"));
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    void padding_beyond_the_term_buffer_breaks_the_link_and_the_link_reconnects(Level level) {
        link(level);
        byte[] padding = next(new byte[0]);
        new DataHeaderFlyweight(new UnsafeBuffer(padding))
                .frameLength(48 << 20)
                .headerType(HeaderFlyweight.HDR_TYPE_PAD);
        proxy.send(padding);
        atB.until("inDown " + A);
        assertEquals(1, Nodes.counter(victim, "frames.bad"));
        offerText();
        nothingForged();
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    @Tag("full")
    void invalid_term_offsets_and_floods_of_unsolicited_streams_leak_no_buffers(Level level) {
        link(level);
        long before = Nodes.counter(victim, "driver.bytes");
        for (int offset : new int[] {-32, Integer.MIN_VALUE, Integer.MAX_VALUE - 31, 1 << 30, (2 << 20) - 32, 7}) {
            byte[] datagram = next(frame("retreat".repeat(100)));
            new DataHeaderFlyweight(new UnsafeBuffer(datagram)).termOffset(offset);
            proxy.send(datagram);
        }
        byte[] setup = proxy.captured().stream()
                .filter(bytes -> bytes.length == SetupFlyweight.HEADER_LENGTH)
                .findFirst()
                .orElseThrow();
        Random random = new Random(3);
        for (int i = 0; i < 2000; i++) {
            SetupFlyweight flood = new SetupFlyweight(new UnsafeBuffer(setup.clone()));
            flood.sessionId(random.nextInt());
            proxy.send(flood.byteArray());
        }
        offerText();
        nothingForged();
        // One of the forged offsets breaks the link. That link's log buffer is removed once the next link is up.
        Nodes.until("no log is left of the flood", () -> Nodes.counter(victim, "driver.bytes") == before);
        assertEquals(1, Nodes.counter(victim, "driver.starts"));
    }

    @Test
    void dropped_datagram_only_delays_a_protected_link_and_is_not_counted_as_a_forgery() {
        link(Level.ENCRYPTED);
        AtomicBoolean gone = new AtomicBoolean();
        proxy.change(bytes -> carriesData(bytes) && !gone.getAndSet(true) ? new byte[0] : bytes);
        offerText();
        nothingForged();
        assertEquals(0, forged.get());
    }
}
