package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.MemberId;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.MessageType;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.ForeignProcess;
import org.consort.testkit.transport.RecordingHandler;
import org.consort.testkit.transport.SecureTransports;
import org.consort.testkit.transport.TcpProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an attacker who intercepts the traffic of a protected group, or who connects to its members, learns
 * nothing and does no lasting harm to a link.
 */
@Tag("full")
class SecureLinkAttackTest {

    private static final String SECRET = "the attacked group's secret";
    private static final String PAYLOAD = "attack at dawn, by the northern gate";
    private static final MemberId A = new MemberId("alice-of-the-group", 1);
    private static final MemberId B = new MemberId("bob-of-the-group", 1);
    private static final int FRAME_LIMIT = 10_000;

    private final AtomicInteger forged = new AtomicInteger();
    private final RecordingHandler atA = Nodes.recorder();
    private final RecordingHandler atB = Nodes.recorder();
    private final TcpTransport friend = Nodes.open(Map.of());
    private final TcpTransport victim = Nodes.open(Map.of("handshake.ms", "500"));
    private final TcpProxy proxy = new TcpProxy(victim.address());

    @AfterEach
    void close() {
        friend.close();
        victim.close();
        proxy.close();
    }

    private static Channel open(Transport transport, MemberId self, RecordingHandler recorder) {
        return transport.open(new ChannelRequest("g", self, FRAME_LIMIT, 50_000_000), recorder);
    }

    /** Opens an encrypted link from member a to member b through the proxy, and returns a's channel. */
    private Channel encrypted() {
        return link(
                SecureTransports.encrypted(friend, SECRET),
                SecureTransports.encrypted(victim, SECRET, forged::incrementAndGet));
    }

    private Channel link(Transport dialling, Transport dialled) {
        open(dialled, B, atB);
        Channel a = open(dialling, A, atA);
        a.thread().execute(() -> a.connect(B, proxy.address()));
        atA.until("up " + B);
        atB.until("inUp " + A);
        return a;
    }

    private void sendText(Channel a, int frames) {
        a.thread()
                .execute(() ->
                        a.offer(B, new Frame().putCopy(ByteBuffer.wrap(PAYLOAD.getBytes(StandardCharsets.UTF_8)))));
        atB.untilFrames(frames);
        assertEquals(PAYLOAD, atB.texts().get(frames - 1));
    }

    /** Returns all bytes that the socket receives until the peer closes the connection. */
    private static byte[] rest(Socket socket) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            for (int next = socket.getInputStream().read();
                    next >= 0;
                    next = socket.getInputStream().read()) {
                all.write(next);
            }
        } catch (java.net.SocketException reset) {
            return all.toByteArray();
        }
        return all.toByteArray();
    }

    private static byte[] message(Socket socket) throws IOException {
        byte[] header = socket.getInputStream().readNBytes(HandshakeFraming.HEADER_BYTES);
        int length = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getShort(6);
        byte[] body = socket.getInputStream().readNBytes(length);
        return ByteBuffer.allocate(header.length + body.length)
                .put(header)
                .put(body)
                .array();
    }

    private static void assertRevealsNoName(byte[]... said) {
        String all = TcpProxy.text(List.of(said));
        assertFalse(all.contains(A.name()) || all.contains(B.name()), all);
    }

    /**
     * Returns one of the first two captured messages from member a: its handshake request (index 0) or its proof (index
     * 1).
     */
    private byte[] recorded(int index) {
        ByteBuffer all = ByteBuffer.wrap(TcpProxy.text(proxy.captured()).getBytes(StandardCharsets.ISO_8859_1))
                .order(ByteOrder.LITTLE_ENDIAN);
        int start = 0;
        for (int i = 0; i < index; i++) {
            start += HandshakeFraming.HEADER_BYTES + all.getShort(start + 6);
        }
        byte[] message = new byte[HandshakeFraming.HEADER_BYTES + all.getShort(start + 6)];
        all.get(start, message);
        return message;
    }

    /**
     * Connects as an attacker, replays member a's handshake request, and returns the socket after the challenge has
     * arrived.
     */
    private Socket challenged() throws IOException {
        Socket socket = ForeignProcess.dial(victim.address());
        socket.getOutputStream().write(recorded(0));
        byte[] challenge = message(socket);
        assertEquals((byte) MessageType.CHALLENGE, challenge[HandshakeFraming.HEADER_BYTES]);
        assertRevealsNoName(challenge);
        return socket;
    }

    @Test
    void encrypted_payload_is_not_visible_on_the_wire() {
        sendText(encrypted(), 1);
        assertFalse(proxy.hasCaptured(PAYLOAD) || proxy.hasCaptured("northern"));
    }

    @Test
    void payload_that_is_only_authenticated_is_visible_on_the_wire() {
        sendText(
                link(SecureTransports.authenticated(friend, SECRET), SecureTransports.authenticated(victim, SECRET)),
                1);
        assertTrue(proxy.hasCaptured(PAYLOAD));
    }

    @Test
    void flipped_bit_on_the_wire_is_counted_and_closes_the_link_which_then_reconnects() {
        Channel a = encrypted();
        sendText(a, 1);
        proxy.corruptNext();
        a.thread().execute(() -> a.offer(B, new Frame().putCopy(ByteBuffer.allocate(100))));
        atB.until("inDown " + A);
        assertEquals(1, forged.get());
        atA.until("up " + B, 2);
        atB.until("inUp " + A, 2);
        sendText(a, 2);
        assertEquals(1, forged.get());
    }

    @Test
    void replayed_session_gets_no_link_and_learns_no_member_name() throws IOException {
        Channel a = encrypted();
        sendText(a, 1);
        byte[] session = TcpProxy.text(proxy.captured()).getBytes(StandardCharsets.ISO_8859_1);
        try (Socket socket = challenged()) {
            socket.getOutputStream().write(recorded(1));
            assertRevealsNoName(rest(socket));
        }
        assertEquals(1, Nodes.counter(victim, "handshakes.denied"));
        try (Socket socket = ForeignProcess.dial(victim.address())) {
            socket.getOutputStream().write(session);
            assertRevealsNoName(rest(socket));
        }
        sendText(a, 2);
        assertEquals(1, atB.count("inUp"));
        assertEquals(0, atB.count("inDown"));
    }

    @Test
    void attacker_that_impersonates_a_member_does_not_replace_the_link_of_that_member() throws IOException {
        Channel a = encrypted();
        try (Socket socket = challenged()) {
            byte[] proof = WireFormat.HANDSHAKE.request(HandshakeFraming.body(MessageType.PROOF, new byte[32]));
            socket.getOutputStream().write(proof);
            assertRevealsNoName(rest(socket));
        }
        assertEquals(1, Nodes.counter(victim, "handshakes.denied"));
        sendText(a, 1);
        assertEquals(1, atB.count("inUp"));
        assertEquals(0, atB.count("inDown"));
    }

    @Test
    void proof_with_an_invalid_length_closes_the_connection_without_a_response() throws IOException {
        Channel a = encrypted();
        int[] lengths = {0xffff, 0x8000, HandshakeFraming.PROOF_LIMIT_BYTES + 1, 0};
        for (int length : lengths) {
            try (Socket socket = challenged()) {
                byte[] header = WireFormat.HANDSHAKE.request(new byte[0]);
                ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).putShort(6, (short) length);
                socket.getOutputStream().write(header);
                assertEquals(0, rest(socket).length, "length " + length);
            }
        }
        Nodes.until("all are counted", () -> Nodes.counter(victim, "handshakes.bad") == lengths.length);
        sendText(a, 1);
    }

    @Test
    void client_that_does_not_answer_the_challenge_in_time_is_disconnected() throws IOException {
        Channel a = encrypted();
        try (Socket silent = challenged();
                Socket slow = challenged()) {
            slow.getOutputStream().write(recorded(1), 0, 11);
            assertEquals(0, rest(silent).length);
            assertEquals(0, rest(slow).length);
        }
        assertEquals(2, Nodes.counter(victim, "handshakes.late"));
        sendText(a, 1);
    }

    @Test
    void connections_in_a_flood_of_unanswered_challenges_are_limited_or_time_out() throws IOException {
        Channel a = encrypted();
        byte[] hello = recorded(0);
        Socket[] sockets = new Socket[700];
        for (int i = 0; i < sockets.length; i++) {
            sockets[i] = ForeignProcess.dial(victim.address());
            send(sockets[i], hello);
        }
        for (Socket socket : sockets) {
            rest(socket);
            socket.close();
        }
        long late = Nodes.counter(victim, "handshakes.late");
        long over = Nodes.counter(victim, "connections.over.limit");
        assertEquals(sockets.length, late + over, late + " late, " + over + " over the limit");
        sendText(a, 1);
        challenged().close();
    }

    private static void send(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException turnedAway) {
            assertTrue(socket.isConnected(), "it was accepted by the kernel");
        }
    }

    @Test
    void unauthenticated_response_that_claims_the_identity_of_the_dialling_node_is_not_trusted() throws IOException {
        Channel a = encrypted();
        for (ConnectFailure claimed :
                List.of(ConnectFailure.SELF, ConnectFailure.SAME_NAME, ConnectFailure.OTHER_MEMBER)) {
            for (Optional<MemberId> who : List.of(Optional.<MemberId>empty(), Optional.of(A))) {
                try (ServerSocket liar = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
                    String address = "127.0.0.1:" + liar.getLocalPort();
                    a.thread().execute(() -> a.greet(address));
                    try (Socket accepted = liar.accept()) {
                        message(accepted);
                        HandshakeResponse response =
                                new HandshakeResponse(Optional.of(claimed), who, "so it is", List.of());
                        accepted.getOutputStream().write(response.encode(WireFormat.HANDSHAKE, Optional.empty()));
                        atA.until("refused " + address + " " + (who.isEmpty() ? "INCOMPATIBLE" : "DENIED"));
                    }
                }
            }
        }
    }
}
