package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.RecordingHandler;
import org.consort.testkit.transport.SecureTransports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a group's security settings still apply over TLS: a valid certificate is no substitute for the shared
 * secret or for being in the list of members.
 */
class TlsSecurityLevelTest {

    @TempDir
    private static Path folder;

    private static Authority authority;

    private final List<Transport> transports = new ArrayList<>();

    private record Member(MemberId id, String address, Channel channel, RecordingHandler events) {
        void dial(Member peer) {
            channel.thread().execute(() -> channel.connect(peer.id, peer.address));
        }
    }

    @BeforeAll
    static void certify() {
        authority = new Authority(folder, "authority");
        List.of("a", "b", "stranger").forEach(authority::member);
    }

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    @Test
    void node_with_a_certificate_and_a_secret_requires_both_from_its_peers() {
        Member a = member("a", open -> SecureTransports.encrypted(open, "right"));

        assertDenyEachOther(a, member("stranger", SecureTransports::unprotected));
        assertLinks(a, member("b", open -> SecureTransports.encrypted(open, "right")));
    }

    @Test
    void a_certificate_for_a_name_outside_the_list_of_members_is_denied() {
        Member a = member("a", open -> SecureTransports.restricted(open, "a, b"));

        assertDenyEachOther(a, member("stranger", SecureTransports::unprotected));
        assertLinks(a, member("b", SecureTransports::unprotected));
    }

    @Test
    void a_node_that_is_configured_with_tls_denies_links_on_its_plain_transport() {
        Transport tls = Nodes.open(Nodes.tls(authority, folder.resolve("a.p12")));
        transports.add(tls);
        Map<String, String> plain = Map.of("handshake.ms", "30000");

        assertDenyEachOther(
                member("a", SecureTransports.beside(tls, Nodes.open(plain))),
                member("b", SecureTransports.unprotected(Nodes.open(plain))));
    }

    private Member member(String name, UnaryOperator<Transport> security) {
        Map<String, String> settings = new HashMap<>(Nodes.tls(authority, folder.resolve(name + ".p12")));
        settings.put("handshake.ms", "30000");
        Transport transport = security.apply(Nodes.open(settings));
        return member(name, transport);
    }

    private Member member(String name, Transport transport) {
        transports.add(transport);
        MemberId id = new MemberId(name, 1);
        RecordingHandler events = Nodes.recorder();
        Channel channel = transport.open(new ChannelRequest("g", id, 10_000, 50_000_000), events);
        return new Member(id, transport.address(), channel, events);
    }

    /**
     * Asserts that the two members deny each other. The second attempt checks that a denial does not make the node fall
     * back to a weaker handshake.
     */
    private static void assertDenyEachOther(Member member, Member stranger) {
        for (int attempt = 1; attempt <= 2; attempt++) {
            member.channel.thread().execute(() -> member.channel.greet(stranger.address));
            member.events.until("refused " + stranger.address + " DENIED", attempt);
        }
        stranger.channel.thread().execute(() -> stranger.channel.greet(member.address));
        stranger.events.until("refused " + member.address + " DENIED");
        assertEquals(0, member.events.count("greeted") + stranger.events.count("greeted"));
    }

    private static void assertLinks(Member from, Member to) {
        from.dial(to);
        from.events.until("up " + to.id);
    }
}
