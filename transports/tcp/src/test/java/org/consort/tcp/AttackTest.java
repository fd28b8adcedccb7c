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
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakePadding;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.testkit.transport.AttackContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that invalid input on the transport's port is counted and does no harm, and that another link continues to work
 * meanwhile.
 */
@Tag("full")
class AttackTest extends AttackContract {

    AttackTest() {
        super(Nodes.open(Map.of("handshake.ms", "200")), Nodes.open(Map.of()));
    }

    @Override
    protected byte[] hello() {
        return ByteBufUtil.getBytes(wire(request("g", new MemberId("evil", 1), B)));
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

    private static void send(Socket socket, ByteBuf bytes) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
    }

    private static ByteBuf wire(HandshakeRequest request) {
        return Unpooled.wrappedBuffer(
                WireFormat.HANDSHAKE.request(request.encode().toBytes()));
    }

    private static HandshakeRequest request(String group, MemberId from, MemberId to) {
        return new HandshakeRequest(group, from, "127.0.0.1:1", Optional.of(to), List.of());
    }

    /** Completes a handshake as the attacker, and returns the socket of the established link. */
    private Socket standing() throws Exception {
        Socket socket = dial();
        send(socket, wire(request("g", new MemberId("evil", 1), B)));
        assertEquals(Optional.empty(), response(socket).refusal());
        atB.until("inUp evil#1");
        return socket;
    }

    private static ByteBuf numbers(int... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * 4).order(ByteOrder.LITTLE_ENDIAN);
        for (int number : numbers) {
            bytes.putInt(number);
        }
        return Unpooled.wrappedBuffer(bytes.flip());
    }

    @Test
    void oversized_lengths_in_a_handshake_are_rejected_before_memory_is_allocated() throws Exception {
        ByteBuf hello = wire(request("g", new MemberId("evil", 1), B));
        for (int place : new int[] {6, 9, 12}) {
            try (Socket socket = dial()) {
                send(socket, hello.copy().setShortLE(place, 0xffff));
                assertTrue(closed(socket), "place " + place);
            }
        }
        assertEquals(3, counter("handshakes.bad"));
    }

    @Test
    void legitimate_link_keeps_working_after_randomly_corrupted_handshakes() throws Exception {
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
    void frames_sent_before_the_handshake_response_are_rejected() throws Exception {
        try (Socket socket = dial()) {
            send(socket, Unpooled.wrappedBuffer(wire(request("g", new MemberId("evil", 1), B)), numbers(4, 1)));
            assertTrue(closed(socket));
        }
        assertEquals(1, counter("handshakes.bad"));
    }

    @Test
    void incompatible_wire_version_is_rejected_with_a_message_that_names_both_versions() throws Exception {
        try (Socket socket = dial()) {
            send(socket, wire(request("g", new MemberId("new", 1), B)).setByte(4, 9));
            HandshakeResponse response = response(socket);
            assertEquals(Optional.of(ConnectFailure.INCOMPATIBLE), response.refusal());
            assertTrue(response.why().contains("1.0") && response.why().contains("9.0"), response.why());
        }
    }

    @Test
    void handshake_of_a_later_minor_version_with_extra_fields_is_accepted() throws Exception {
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
    void handshake_for_an_unknown_group_is_rejected_with_the_name_of_the_group() throws Exception {
        try (Socket socket = dial()) {
            send(socket, wire(request("nonesuch", new MemberId("lost", 1), B)));
            HandshakeResponse response = response(socket);
            assertEquals(Optional.of(ConnectFailure.NO_SUCH_GROUP), response.refusal());
            assertTrue(response.why().contains("nonesuch"), response.why());
        }
        assertEquals(1, counter("handshakes.refused"));
    }

    @Test
    void invalid_frame_length_is_counted_and_closes_only_the_link_that_carries_it() throws Exception {
        int[] lengths = {FRAME_LIMIT + 1, Integer.MAX_VALUE, -1, Integer.MIN_VALUE, WireFormat.GOODBYE_ACK};
        for (int length : lengths) {
            try (Socket socket = standing()) {
                send(socket, numbers(4, 1, length, 1, 2, 3));
                assertTrue(closed(socket), "length " + length);
            }
        }
        await.until("all are counted", () -> counter("frames.bad") == lengths.length);
        await.until("all whole frames came", () -> atB.frames(4) == lengths.length);
    }

    @Test
    void frame_truncated_by_the_end_of_the_connection_is_counted() throws Exception {
        try (Socket socket = standing()) {
            send(socket, numbers(1000, 1, 2, 3));
        }
        atB.until("inDown evil#1");
        assertEquals(1, counter("frames.truncated"));
    }

    @Test
    void random_bytes_on_an_established_link_close_the_link() throws Exception {
        Random random = new Random(11);
        for (int i = 0; i < 30; i++) {
            try (Socket socket = standing()) {
                byte[] noise = new byte[50_000];
                random.nextBytes(noise);
                socket.getOutputStream().write(noise);
                assertTrue(closed(socket));
            } catch (IOException reset) {
                // The transport closed the link before all the noise was sent, which is the expected result too.
            }
        }
        await.until("all links are gone", () -> counter("links.in") == 1);
    }

    @Test
    void bytes_received_one_at_a_time_are_reassembled_into_frames() throws Exception {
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
    void dialled_port_that_replies_with_another_protocol_is_reported_as_incompatible() throws Exception {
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
    void dialled_port_that_never_replies_is_reported_as_silent() throws Exception {
        try (java.net.ServerSocket mute = new java.net.ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + mute.getLocalPort();
            b.thread().execute(() -> b.greet(address));
            atB.until("refused " + address + " SILENT");
        }
    }
}
