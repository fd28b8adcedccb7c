package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.consort.MemberId;
import org.consort.links.Endpoint;
import org.consort.links.handshake.HandshakePadding;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.testkit.transport.AttackContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that invalid TCP or UDP input on the transport's port is counted and does no harm, and that another link
 * continues to work meanwhile.
 */
@Tag("full")
class AttackTest extends AttackContract {

    private static final int TERM = 1 << 20;

    @TempDir
    private Path folder;

    AttackTest() {
        super(Nodes.open(Map.of("handshake.ms", "1000")), Nodes.open(Map.of()));
    }

    @Override
    protected byte[] hello() {
        return hello(TERM);
    }

    @Override
    protected byte[] padding(int mtu) {
        return WireFormat.HANDSHAKE.request(HandshakePadding.of(mtu));
    }

    @Override
    protected Optional<ConnectFailure> refusal(Socket socket) throws IOException {
        return response(socket).refusal();
    }

    private static HandshakeResponse response(Socket socket) throws IOException {
        return HandshakeResponse.decode(WireFormat.HANDSHAKE
                .nextResponse(readMessage(socket))
                .orElseThrow()
                .body());
    }

    private int port() {
        return Endpoint.parse(victim.address()).orElseThrow().port();
    }

    private static byte[] hello(int termBytes) {
        HandshakeRequest request =
                new HandshakeRequest("g", new MemberId("evil", 1), "127.0.0.1:1", Optional.of(B), List.of(termBytes));
        return WireFormat.HANDSHAKE.request(request.encode().toBytes());
    }

    @Test
    void handshake_with_an_invalid_term_buffer_size_is_rejected() throws Exception {
        for (int term : new int[] {1 << 30, -1, 0, 100_000, Integer.MIN_VALUE}) {
            try (Socket socket = dial()) {
                socket.getOutputStream().write(hello(term));
                assertTrue(closed(socket));
            }
        }
        assertEquals(5, counter("handshakes.bad"));
    }

    @Test
    void setup_datagram_with_an_invalid_term_buffer_size_allocates_no_buffer() throws Exception {
        try (Socket socket = dial();
                DatagramSocket data = new DatagramSocket()) {
            socket.getOutputStream().write(hello(TERM));
            DataStream stream = DataStream.of(response(socket));
            long before = counter("driver.bytes");
            for (int term : new int[] {1 << 30, 128 << 20, 1, -4}) {
                data.send(setup(stream, term));
            }
            await.until("all are counted", () -> counter("setups.bad") == 4);
            assertEquals(before, counter("driver.bytes"));
        }
    }

    private DatagramPacket setup(DataStream stream, int term) {
        byte[] bytes = new byte[SetupFlyweight.HEADER_LENGTH];
        SetupFlyweight setup = new SetupFlyweight(new UnsafeBuffer(bytes));
        setup.version(HeaderFlyweight.CURRENT_VERSION)
                .flags((byte) 0)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(bytes.length);
        setup.sessionId(stream.sessionId())
                .streamId(stream.streamId())
                .initialTermId(1)
                .activeTermId(1)
                .termOffset(0)
                .termLength(term)
                .mtuLength(1408)
                .ttl(0);
        return new DatagramPacket(bytes, bytes.length, InetAddress.getLoopbackAddress(), port());
    }

    @Test
    void random_datagrams_are_counted_as_invalid_and_unknown_streams_allocate_no_buffers() throws Exception {
        Random random = new Random(7);
        try (DatagramSocket data = new DatagramSocket()) {
            for (int i = 0; i < 500; i++) {
                byte[] noise = new byte[random.nextInt(3000)];
                random.nextBytes(noise);
                data.send(new DatagramPacket(noise, noise.length, InetAddress.getLoopbackAddress(), port()));
            }
            long before = counter("driver.bytes");
            for (int i = 0; i < 100; i++) {
                data.send(setup(new DataStream(0, random.nextInt(), random.nextInt()), TERM));
            }
            await.until("some are counted", () -> counter("packets.invalid") > 0);
            assertEquals(before, counter("driver.bytes"));
        }
    }

    @Test
    void frames_with_invalid_lengths_break_only_the_link_that_carries_them() throws Exception {
        int[] lengths = {FRAME_LIMIT + 1, Integer.MAX_VALUE, -5, Integer.MIN_VALUE};
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                        .aeronDirectoryName(folder.resolve("evil").toString())
                        .dirDeleteOnShutdown(true)
                        .threadingMode(ThreadingMode.SHARED)
                        .sharedIdleStrategy(new SleepingIdleStrategy(1_000_000)));
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()))) {
            for (int i = 0; i < lengths.length; i++) {
                int count = i + 1;
                speak(aeron, lengths[i], 4);
                await.until("it is counted", () -> counter("frames.bad") == count);
            }
            speak(aeron, 0, 3000);
            await.until("a fragmented message is counted", () -> counter("frames.bad") == 5);
        }
    }

    private void speak(Aeron aeron, int word, int bytes) throws Exception {
        try (Socket socket = dial()) {
            socket.getOutputStream().write(hello(TERM));
            DataStream stream = DataStream.of(response(socket));
            String channel = "aeron:udp?endpoint=127.0.0.1:" + stream.port() + "|session-id=" + stream.sessionId()
                    + "|term-length=" + TERM + "|mtu=1408";
            try (ExclusivePublication publication = aeron.addExclusivePublication(channel, stream.streamId())) {
                UnsafeBuffer message = new UnsafeBuffer(new byte[bytes]);
                message.putInt(0, word, ByteOrder.LITTLE_ENDIAN);
                await.until("it is taken", () -> publication.offer(message) > 0);
                assertTrue(closed(socket));
            }
        }
    }
}
