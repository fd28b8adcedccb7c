package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.links.Endpoint;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.consort.testkit.transport.ForeignProcess;
import org.consort.testkit.transport.RecordingHandler;
import org.consort.testkit.transport.TcpProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client without a member's certificate gets no link over TLS, learns nothing, and disturbs existing links for no
 * longer than one attempt takes.
 */
@Tag("full")
class TlsAttackTest {

    private static final String PAYLOAD = "attack at dawn, by the northern gate";
    private static final MemberId A = new MemberId("alice-of-the-group", 1);
    private static final MemberId B = new MemberId("bob-of-the-group", 1);
    private static final String GROUP = "group-of-alice-and-bob";

    @TempDir
    private static Path folder;

    private static Authority authority;
    private static Authority other;

    private final RecordingHandler atA = Nodes.recorder();
    private final RecordingHandler atB = Nodes.recorder();
    private final TcpTransport friend = node(authority, A);
    private final TcpTransport victim = node(authority, B);
    private final TcpProxy proxy = new TcpProxy(victim.address());
    private Channel a;

    @BeforeAll
    static void certify() {
        authority = new Authority(folder.resolve("ours"), "authority");
        other = new Authority(folder.resolve("others"), "authority");
        authority.member(A.name());
        authority.member(B.name());
        authority.member("mallory");
    }

    private static TcpTransport node(Authority by, MemberId who) {
        return node(Nodes.tls(by, by.password().resolveSibling(who.name() + ".p12")));
    }

    private static TcpTransport node(Map<String, String> tls) {
        Map<String, String> all = new HashMap<>(tls);
        all.put("handshake.ms", "6000");
        return Nodes.open(all);
    }

    @BeforeEach
    void link() {
        open(victim, B, atB);
        a = open(friend, A, atA);
        a.thread().execute(() -> a.connect(B, proxy.address()));
        atA.until("up " + B);
        atB.until("inUp " + A);
    }

    @AfterEach
    void close() {
        friend.close();
        victim.close();
        proxy.close();
    }

    private static Channel open(TcpTransport transport, MemberId self, RecordingHandler recorder) {
        return transport.open(new ChannelRequest(GROUP, self, 10_000, 50_000_000), recorder);
    }

    /** Asserts that the link established during set-up is still up and delivers a frame. */
    private void assertLinkIsUp() {
        int frames = atB.frames().size() + 1;
        a.thread()
                .execute(() ->
                        a.offer(B, new Frame().putCopy(ByteBuffer.wrap(PAYLOAD.getBytes(StandardCharsets.UTF_8)))));
        atB.untilFrames(frames);
        assertEquals(PAYLOAD, atB.texts().get(frames - 1));
        assertEquals(1, atB.count("inUp"), () -> atB.events().toString());
        assertEquals(0, atB.count("inDown"), () -> atB.events().toString());
    }

    private static int port(TcpTransport of) {
        return Endpoint.parse(of.address()).orElseThrow().port();
    }

    private static void awaitEnd(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        try {
            while (in.read() >= 0) {
                assertFalse(socket.isClosed());
            }
        } catch (java.net.SocketException reset) {
            assertTrue(socket.isConnected(), "it was accepted before");
        }
    }

    /** Asserts that the given attacker's transport, which claims to be member a, is denied. */
    private void denied(TcpTransport stranger) {
        RecordingHandler heard = Nodes.recorder();
        try (stranger) {
            Channel channel = open(stranger, A, heard);
            long before = Nodes.counter(victim, "handshakes.denied");
            channel.thread().execute(() -> channel.greet(victim.address()));
            heard.until("refused " + victim.address() + " DENIED");
            Nodes.until("it is counted", () -> Nodes.counter(victim, "handshakes.denied") > before);
            channel.thread().execute(() -> channel.connect(B, victim.address()));
            heard.until("refused " + victim.address() + " DENIED", 2);
            assertEquals(0, heard.count("greeted") + heard.count("up"));
        }
        assertLinkIsUp();
    }

    private static byte[] helloFrom(MemberId who) {
        HandshakeRequest request = new HandshakeRequest(GROUP, who, "127.0.0.1:1", Optional.empty(), List.of());
        return WireFormat.HANDSHAKE.request(request.encode().toBytes());
    }

    @Test
    void payloads_and_names_are_not_visible_on_the_wire() {
        assertLinkIsUp();
        for (String secret : new String[] {PAYLOAD, "northern", A.name(), B.name(), GROUP, "authority"}) {
            assertFalse(proxy.hasCaptured(secret), secret);
        }
    }

    @Test
    void flipped_bit_on_the_wire_closes_the_link_which_then_reconnects() {
        proxy.corruptNext();
        a.thread().execute(() -> a.offer(B, new Frame().putCopy(ByteBuffer.allocate(100))));
        atB.until("inDown " + A);
        atA.until("up " + B, 2);
        assertEquals(0, atB.frames().size());
    }

    @Test
    void certificate_from_an_untrusted_authority_with_the_same_name_is_denied() {
        Path keys = other.member(A.name());
        Map<String, String> tls = new HashMap<>(Nodes.tls(other, keys));
        tls.put("tls.truststore", authority.trusted().toString());
        denied(node(tls));
    }

    @Test
    void expired_certificate_is_denied() {
        Authority theirs = authority;
        Path keys = theirs.member(
                "ended", as -> as.addSanDnsName(A.name()).notAfter(Instant.now().minusSeconds(60)));
        denied(node(Nodes.tls(theirs, keys)));
    }

    @Test
    void client_that_does_not_trust_the_server_certificate_reports_the_connection_as_denied() {
        RecordingHandler heard = Nodes.recorder();
        try (TcpTransport stranger = node(Nodes.tls(other, other.member(A.name())))) {
            Channel channel = open(stranger, A, heard);
            channel.thread().execute(() -> channel.greet(victim.address()));
            heard.until("refused " + victim.address() + " DENIED");
        }
        assertLinkIsUp();
    }

    @Test
    void node_cannot_open_a_channel_under_a_name_that_its_certificate_lacks() {
        IllegalArgumentException why =
                assertThrows(IllegalArgumentException.class, () -> open(friend, new MemberId("eve", 1), atA));
        assertTrue(String.valueOf(why.getMessage()).contains(A.name()), why::getMessage);
    }

    @Test
    void client_that_impersonates_another_member_is_denied_and_learns_no_member_name() throws IOException {
        try (SSLSocket mallory = RawTls.dial(port(victim), authority, "mallory")) {
            mallory.getOutputStream().write(helloFrom(A));
            String heard = new String(mallory.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertTrue(heard.contains("does not belong to '" + A.name()), heard);
            assertFalse(heard.contains(B.name()), heard);
        }
        assertEquals(1, Nodes.counter(victim, "handshakes.denied"));
        assertLinkIsUp();
    }

    @Test
    void server_that_impersonates_another_member_is_denied() throws IOException {
        try (ServerSocket liar = RawTls.listen(authority, "mallory")) {
            String address = "127.0.0.1:" + liar.getLocalPort();
            a.thread().execute(() -> a.greet(address));
            try (Socket accepted = liar.accept()) {
                accepted.getInputStream().readNBytes(helloFrom(A).length);
                accepted.getOutputStream()
                        .write(HandshakeResponse.accepted(B, List.of()).encode(WireFormat.HANDSHAKE, Optional.empty()));
                atA.until("refused " + address + " DENIED");
            }
        }
        assertEquals(0, atA.count("greeted"));
    }

    /**
     * The reason for a denial is logged, and it quotes the peer's certificate. A line break in it would let the peer
     * forge a log line.
     */
    @Test
    void server_certificate_cannot_inject_a_line_break_into_the_reason_for_a_denial() throws IOException {
        authority.member("forger", as -> as.subject("CN=mallory\\0AERROR forged"));
        RecordingHandler explanations = new RecordingHandler(Nodes.AWAIT) {
            @Override
            public void refused(String address, ConnectFailure refusal, String why) {
                super.refused(why.substring(why.lastIndexOf('[') + 1), refusal, why);
            }
        };
        Channel other = friend.open(new ChannelRequest("h", A, 10_000, 50_000_000), explanations);
        try (ServerSocket liar = RawTls.listen(authority, "forger")) {
            other.thread().execute(() -> other.greet("127.0.0.1:" + liar.getLocalPort()));
            try (Socket accepted = liar.accept()) {
                accepted.getInputStream().readNBytes(HandshakeFraming.HEADER_BYTES);
                accepted.getOutputStream()
                        .write(HandshakeResponse.accepted(B, List.of()).encode(WireFormat.HANDSHAKE, Optional.empty()));
                explanations.until("refused mallory\\nERROR forged] DENIED");
            }
        }
    }

    @Test
    void client_without_a_certificate_is_denied_before_it_gets_a_response() throws IOException {
        try (SSLSocket nobody = RawTls.dial(port(victim), authority, "")) {
            nobody.getOutputStream().write(helloFrom(A));
            assertThrows(IOException.class, () -> nobody.getInputStream().read());
        }
        Nodes.until("it is counted", () -> Nodes.counter(victim, "handshakes.denied") == 1);
        assertLinkIsUp();
    }

    @Test
    void client_that_offers_only_tls_1_2_is_denied() throws IOException {
        try (SSLSocket old = RawTls.dial(port(victim), authority, "mallory")) {
            old.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThrows(SSLException.class, old::startHandshake);
        }
        Nodes.until("it is counted", () -> Nodes.counter(victim, "handshakes.denied") == 1);
        assertLinkIsUp();
    }

    @Test
    void plain_and_tls_transports_report_each_other_as_incompatible() {
        RecordingHandler heard = Nodes.recorder();
        try (TcpTransport plain = Nodes.open(Map.of())) {
            Channel channel = open(plain, new MemberId("carol", 1), heard);
            channel.thread().execute(() -> channel.greet(victim.address()));
            heard.until("refused " + victim.address() + " INCOMPATIBLE");
            Nodes.until("it is counted", () -> Nodes.counter(victim, "handshakes.bad") == 1);
            a.thread().execute(() -> a.greet(plain.address()));
            atA.until("refused " + plain.address() + " INCOMPATIBLE");
            Nodes.until("it is counted", () -> Nodes.counter(plain, "handshakes.bad") == 1);
        }
        assertLinkIsUp();
    }

    @Test
    void connection_reset_during_the_tls_handshake_is_counted_as_a_bad_handshake() throws IOException {
        try (Socket socket = ForeignProcess.dial(victim.address())) {
            socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
            socket.setSoLinger(true, 0);
        }
        Nodes.until("it is counted", () -> Nodes.counter(victim, "handshakes.bad") == 1);
        assertLinkIsUp();
    }

    @Test
    void malformed_or_oversized_tls_records_close_the_connection() throws IOException {
        for (int length : new int[] {0xffff, 0x8000, 600, 0}) {
            try (Socket socket = ForeignProcess.dial(victim.address())) {
                byte[] record = new byte[5 + length];
                ByteBuffer.wrap(record).put((byte) 22).putShort((short) 0x0301).putShort((short) length);
                socket.getOutputStream().write(record);
                awaitEnd(socket);
            } catch (java.net.SocketException closed) {
                assertTrue(length > 600, "only a long one is closed while it is written");
            }
        }
        assertLinkIsUp();
    }

    @Test
    void connections_in_a_flood_of_incomplete_handshakes_are_limited_or_time_out() throws IOException {
        Socket[] sockets = new Socket[600];
        for (int i = 0; i < sockets.length; i++) {
            sockets[i] = ForeignProcess.dial(victim.address());
            if (i == 0) {
                // The first client sends a partial handshake. All other clients send nothing.
                sockets[i].getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
            }
        }
        for (Socket socket : sockets) {
            awaitEnd(socket);
            socket.close();
        }
        long late = Nodes.counter(victim, "handshakes.late");
        long over = Nodes.counter(victim, "connections.over.limit");
        assertTrue(late >= 2, late + " late");
        assertEquals(sockets.length, late + over, late + " late, " + over + " over the limit");
        assertLinkIsUp();
    }

    @Test
    void renewed_certificate_is_used_for_new_links_and_existing_links_stay_up() {
        String before = String.valueOf(victim.statistics().text("tls.valid.until"));
        authority.member(B.name(), as -> as.notAfter(Instant.parse("2100-01-01T00:00:00Z")));
        Nodes.until(
                "the new one is taken", () -> !before.equals(victim.statistics().text("tls.valid.until")));
        assertLinkIsUp();
        a.thread().execute(() -> a.greet(victim.address()));
        atA.until("greeted " + victim.address() + " " + B);
    }
}
