package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.consort.MemberId;
import org.consort.links.Endpoint;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakePadding;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.consort.testkit.transport.CrashReportAttacks;
import org.consort.testkit.transport.ForeignProcess;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Invalid input on the port is counted and does no harm, and a link beside it continues to work. */
@Tag("full")
class AttackTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);
    private static final int FRAME_LIMIT = 10_000;

    private final RecordingHandler atA = Nodes.recorder();
    private final RecordingHandler atB = Nodes.recorder();
    private final TcpTransport victim = Nodes.open(Map.of("handshake.ms", "200"));
    private final TcpTransport friend = Nodes.open(Map.of());
    private final Channel b = victim.open(new ChannelRequest("g", B, FRAME_LIMIT, 50_000_000), atB);
    private final Channel a = friend.open(new ChannelRequest("g", A, FRAME_LIMIT, 50_000_000), atA);

    @BeforeEach
    void link() {
        a.thread().execute(() -> a.connect(B, victim.address()));
        atB.until("inUp a#1");
        atA.until("up b#1");
    }

    @AfterEach
    void the_link_beside_it_goes_on() {
        a.thread().execute(() -> a.offer(B, new Frame().putCopy(ByteBuffer.allocate(777))));
        atB.untilFrame(777);
        assertEquals(0, Nodes.counter(victim, "handler.errors"));
        victim.close();
        friend.close();
    }

    private Socket dial() throws IOException {
        return dial(victim);
    }

    private static Socket dial(TcpTransport there) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                Endpoint.parse(there.address()).orElseThrow().port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static void send(Socket socket, ByteBuf bytes) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
    }

    private static ByteBuf wire(HandshakeRequest request) {
        return Unpooled.wrappedBuffer(
                WireFormat.HANDSHAKE.request(request.encode().toBytes()));
    }

    private static ByteBuf padding(int mtu) {
        return Unpooled.wrappedBuffer(WireFormat.HANDSHAKE.request(HandshakePadding.of(mtu)));
    }

    private static HandshakeRequest request(String group, MemberId from, MemberId to) {
        return new HandshakeRequest(group, from, "127.0.0.1:1", Optional.of(to), List.of());
    }

    /** A link that is up, controlled by an attacker. */
    private Socket standing() throws Exception {
        Socket socket = dial();
        send(socket, wire(request("g", new MemberId("evil", 1), B)));
        assertEquals(Optional.empty(), response(socket).refusal());
        atB.until("inUp evil#1");
        return socket;
    }

    private static HandshakeResponse response(Socket socket) throws Exception {
        ByteBuf bytes = Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(HandshakeFraming.HEADER_BYTES));
        int body = bytes.getUnsignedShortLE(6);
        ByteBuf all = Unpooled.wrappedBuffer(
                bytes, Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(body)));
        return HandshakeResponse.decode(
                WireFormat.HANDSHAKE.nextResponse(all.nioBuffer()).orElseThrow().body());
    }

    /** True once the other side has closed. */
    private static boolean closed(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (IOException reset) {
            return true;
        }
    }

    private static ByteBuf numbers(int... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * 4).order(ByteOrder.LITTLE_ENDIAN);
        for (int number : numbers) {
            bytes.putInt(number);
        }
        return Unpooled.wrappedBuffer(bytes.flip());
    }

    @Test
    void random_bytes_instead_of_a_handshake_are_counted_and_the_connection_closed() throws Exception {
        Random random = new Random(42);
        for (int i = 0; i < 100; i++) {
            try (Socket socket = dial()) {
                byte[] noise = new byte[1 + random.nextInt(5000)];
                random.nextBytes(noise);
                noise[0] = 0;
                socket.getOutputStream().write(noise);
                assertTrue(closed(socket));
            } catch (IOException reset) {
                assertTrue(true, "closed before all was sent");
            }
        }
        Nodes.until("all are counted", () -> Nodes.counter(victim, "handshakes.bad") == 100);
    }

    @Test
    void padding_is_accepted_once_before_a_request() throws Exception {
        ByteBuf request = wire(request("g", new MemberId("padded", 1), B));
        try (Socket socket = dial()) {
            send(socket, Unpooled.copiedBuffer(padding(9001), request));
            assertEquals(Optional.empty(), response(socket).refusal());
        }
        try (Socket socket = dial()) {
            send(socket, Unpooled.copiedBuffer(padding(100), padding(100), request));
            assertTrue(closed(socket));
        }
        Nodes.until("it is counted", () -> Nodes.counter(victim, "handshakes.bad") == 1);
    }

    @Test
    void a_crash_report_of_any_wrong_length_is_not_answered() {
        byte[] report = a.crashReport(new byte[Channel.REPORT_LIMIT_BYTES]).orElseThrow();
        CrashReportAttacks.sendWrongLengths(victim.address(), report);
        assertEquals(0, atB.count("reported"));
        assertEquals(0, Nodes.counter(victim, "reports"));
    }

    @Test
    void a_flood_of_crash_reports_reaches_the_handler_only_in_part() {
        byte[] report = a.crashReport(new byte[10]).orElseThrow();
        int answered = CrashReportAttacks.flood(victim.address(), report);
        atB.until("reported a#1", answered);
        assertEquals(answered, Nodes.counter(victim, "reports"));
        Nodes.until("others are accepted later", () -> ForeignProcess.send(victim.address(), report).length > 0);
    }

    @Test
    void a_handshake_that_never_ends_is_cut_off() throws Exception {
        ByteBuf hello = wire(request("g", new MemberId("slow", 1), B));
        try (Socket socket = dial();
                Socket silent = dial()) {
            send(socket, hello.slice(0, 11));
            assertTrue(closed(socket));
            assertTrue(closed(silent));
        }
        assertEquals(2, Nodes.counter(victim, "handshakes.late"));
    }

    @Test
    void oversized_lengths_in_a_handshake_are_refused_before_memory_is_taken() throws Exception {
        ByteBuf hello = wire(request("g", new MemberId("evil", 1), B));
        for (int place : new int[] {6, 9, 12}) {
            try (Socket socket = dial()) {
                send(socket, hello.copy().setShortLE(place, 0xffff));
                assertTrue(closed(socket), "place " + place);
            }
        }
        assertEquals(3, Nodes.counter(victim, "handshakes.bad"));
    }

    @Test
    void changed_bytes_in_a_handshake_never_do_harm() throws Exception {
        Random random = new Random(7);
        for (int i = 0; i < 200; i++) {
            ByteBuf hello = wire(request("g", new MemberId("evil", 1), B));
            hello.setByte(random.nextInt(hello.readableBytes()), random.nextInt(256));
            try (Socket socket = dial()) {
                send(socket, hello);
                socket.shutdownOutput();
                while (!closed(socket)) {
                    assertTrue(socket.isConnected());
                }
            }
        }
    }

    @Test
    void frames_before_the_answer_are_refused() throws Exception {
        try (Socket socket = dial()) {
            send(socket, Unpooled.wrappedBuffer(wire(request("g", new MemberId("evil", 1), B)), numbers(4, 1)));
            assertTrue(closed(socket));
        }
        assertEquals(1, Nodes.counter(victim, "handshakes.bad"));
    }

    @Test
    void another_wire_version_is_told_both_versions() throws Exception {
        try (Socket socket = dial()) {
            send(socket, wire(request("g", new MemberId("new", 1), B)).setByte(4, 9));
            HandshakeResponse response = response(socket);
            assertEquals(Optional.of(ConnectFailure.INCOMPATIBLE), response.refusal());
            assertTrue(response.why().contains("1.0") && response.why().contains("9.0"), response.why());
        }
    }

    @Test
    void a_later_minor_version_with_more_fields_is_understood() throws Exception {
        ByteBuf hello = wire(request("g", new MemberId("newer", 1), B));
        ByteBuf more = Unpooled.wrappedBuffer(hello, Unpooled.wrappedBuffer(new byte[10]))
                .copy();
        more.setByte(5, 1).setShortLE(6, more.readableBytes() - HandshakeFraming.HEADER_BYTES);
        try (Socket socket = dial()) {
            send(socket, more);
            assertEquals(Optional.empty(), response(socket).refusal());
        }
    }

    @Test
    void a_wrong_group_is_told_so() throws Exception {
        try (Socket socket = dial()) {
            send(socket, wire(request("nonesuch", new MemberId("lost", 1), B)));
            HandshakeResponse response = response(socket);
            assertEquals(Optional.of(ConnectFailure.NO_SUCH_GROUP), response.refusal());
            assertTrue(response.why().contains("nonesuch"), response.why());
        }
        assertEquals(1, Nodes.counter(victim, "handshakes.refused"));
    }

    @Test
    void bad_frame_lengths_break_their_link_only() throws Exception {
        int[] lengths = {FRAME_LIMIT + 1, Integer.MAX_VALUE, -1, Integer.MIN_VALUE, WireFormat.GOODBYE_ACK};
        for (int length : lengths) {
            try (Socket socket = standing()) {
                send(socket, numbers(4, 1, length, 1, 2, 3));
                assertTrue(closed(socket), "length " + length);
            }
        }
        Nodes.until("all are counted", () -> Nodes.counter(victim, "frames.bad") == lengths.length);
        Nodes.until("all whole frames came", () -> atB.frames(4) == lengths.length);
    }

    @Test
    void a_frame_cut_off_by_the_end_is_counted() throws Exception {
        try (Socket socket = standing()) {
            send(socket, numbers(1000, 1, 2, 3));
        }
        atB.until("inDown evil#1");
        assertEquals(1, Nodes.counter(victim, "frames.truncated"));
    }

    @Test
    void random_bytes_on_a_standing_link_break_it() throws Exception {
        Random random = new Random(11);
        for (int i = 0; i < 30; i++) {
            try (Socket socket = standing()) {
                byte[] noise = new byte[50_000];
                random.nextBytes(noise);
                socket.getOutputStream().write(noise);
                assertTrue(closed(socket));
            } catch (IOException reset) {
                assertTrue(true, "closed before all was sent");
            }
        }
        Nodes.until("all links are gone", () -> Nodes.counter(victim, "links.in") == 1);
    }

    @Test
    void bytes_one_at_a_time_make_whole_frames() throws Exception {
        try (Socket socket = standing()) {
            socket.setTcpNoDelay(true);
            for (byte next : ByteBufUtil.getBytes(numbers(4, 5, 0, 8, 1, 2))) {
                socket.getOutputStream().write(next);
            }
            atB.untilFrame(4);
            atB.untilFrame(0);
            atB.untilFrame(8);
        }
    }

    @Test
    void a_dialled_port_that_talks_nonsense_is_incompatible() throws Exception {
        try (java.net.ServerSocket nonsense = new java.net.ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + nonsense.getLocalPort();
            a.thread().execute(() -> a.greet(address));
            try (Socket accepted = nonsense.accept()) {
                accepted.getOutputStream()
                        .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
                atA.until("refused " + address + " INCOMPATIBLE");
            }
        }
    }

    @Test
    void a_dialled_port_that_says_nothing_is_silent() throws Exception {
        try (java.net.ServerSocket mute = new java.net.ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + mute.getLocalPort();
            b.thread().execute(() -> b.greet(address));
            atB.until("refused " + address + " SILENT");
        }
    }
}
