package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelRequest;
import org.consort.testkit.transport.ForeignProcess;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a port with TLS accepts a crash report only if it was signed by the member that it is about. */
class SignedCrashReportTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final byte[] CONTENT = "over".getBytes(StandardCharsets.UTF_8);
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

    @TempDir
    private Path folder;

    private final RecordingHandler atB = Nodes.recorder();
    private Authority authority;
    private TcpTransport b;

    @BeforeEach
    void open() {
        authority = new Authority(folder.resolve("ours"), "authority");
        b = Nodes.open(Nodes.tls(authority, authority.member("b")));
        open(b, new MemberId("b", 1), atB);
    }

    @AfterEach
    void close() {
        b.close();
    }

    private static Channel open(TcpTransport transport, MemberId self, RecordingHandler handler) {
        return transport.open(new ChannelRequest("g", self, 10_000, 50_000_000), handler);
    }

    /** Returns the crash report that member a creates on a transport with the given settings. */
    private static byte[] report(Map<String, String> settings, byte[] content) {
        try (TcpTransport transport = Nodes.open(settings)) {
            return open(transport, A, Nodes.recorder()).crashReport(content).orElseThrow();
        }
    }

    /** Returns a crash report about member a that is signed with the given keys, which need not be a's keys. */
    private static byte[] signedWith(Authority by, Path keys) {
        CertificateIdentity identity = new CertificateIdentity(Certificates.read(keys, by.trusted(), by.password()));
        byte[] plain = report(Map.of(), CONTENT);
        byte[] body = Arrays.copyOfRange(plain, HandshakeFraming.HEADER_BYTES, plain.length);
        return WireFormat.HANDSHAKE.request(SignedCrashReport.sign(identity, body));
    }

    private void accepted(byte[] report) {
        assertTrue(ForeignProcess.send(b.address(), report).length > 0, "it is not answered");
    }

    private void denied(byte[] report) {
        long before = Nodes.counter(b, "handshakes.denied");
        assertEquals(0, ForeignProcess.send(b.address(), report).length, "it is answered");
        assertEquals(before + 1, Nodes.counter(b, "handshakes.denied"));
    }

    @Test
    void report_signed_by_its_own_member_is_accepted() {
        accepted(report(Nodes.tls(authority, authority.member("a")), CONTENT));
        atB.until("reported a#1 over");
    }

    @Test
    void a_report_without_a_signature_is_denied() {
        denied(report(Map.of(), CONTENT));
        assertEquals(0, atB.count("reported"));
    }

    @Test
    void a_report_with_the_certificate_of_another_member_is_denied() {
        denied(signedWith(authority, authority.member("c")));
        accepted(signedWith(authority, authority.member("a")));
        atB.until("reported a#1 over");
        assertEquals(1, atB.count("reported"));
    }

    @Test
    void a_report_with_a_certificate_that_is_not_trusted_is_denied() {
        Authority other = new Authority(folder.resolve("others"), "authority");
        denied(signedWith(other, other.member("a")));
        denied(signedWith(
                authority, authority.member("a", as -> as.notAfter(Instant.now().minusSeconds(60)))));
        assertEquals(0, atB.count("reported"));
    }

    @Test
    void report_with_a_modified_byte_is_not_accepted() {
        byte[] report = signedWith(authority, authority.member("a"));
        int reportEnd = report(Map.of(), CONTENT).length + 1 + Short.BYTES;
        for (int i = HandshakeFraming.HEADER_BYTES; i < reportEnd; i++) {
            unanswered(report, i);
        }
        unanswered(report, report.length - 1);
        assertEquals(0, Nodes.counter(b, "reports"));
        accepted(report);
    }

    private void unanswered(byte[] report, int changedAt) {
        byte[] changed = report.clone();
        changed[changedAt] ^= 1;
        assertEquals(0, ForeignProcess.send(b.address(), changed).length, "byte " + changedAt);
    }

    @Test
    @Tag("full")
    void maximum_size_report_with_a_large_certificate_chain_is_accepted() {
        Authority rsa = new Authority(folder.resolve("rsa"), "authority", Algorithm.rsa4096);
        Path keys = rsa.member("a", as -> {
            for (int i = 0; i < 400; i++) {
                as.addSanDnsName("another-name-of-this-member-" + i);
            }
            return as;
        });
        byte[] report = report(Nodes.tls(rsa, keys), new byte[Channel.REPORT_LIMIT_BYTES]);
        assertTrue(report.length > 14_000, () -> report.length + " bytes");
        try (TcpTransport c = Nodes.open(Nodes.tls(rsa, rsa.member("c")))) {
            open(c, new MemberId("c", 1), Nodes.recorder());
            assertTrue(ForeignProcess.send(c.address(), report).length > 0);
        }
    }

    @Test
    @Tag("full")
    void replaced_certificates_are_used_for_signing_and_verifying_from_then_on() throws IOException {
        try (TcpTransport a = Nodes.open(Nodes.tls(authority, authority.member("a")))) {
            Channel channel = open(a, A, Nodes.recorder());
            byte[] old = channel.crashReport(CONTENT).orElseThrow();
            accepted(old);

            Authority next = new Authority(folder.resolve("next"), "next");
            // Replace the trust store first, so that a node that has loaded its new certificate has also loaded the new
            // trust store.
            replace(next.trusted());
            replace(next.member("a", as -> as.notAfter(LATER)));
            replace(next.member("b", as -> as.notAfter(LATER)));
            for (TcpTransport each : new TcpTransport[] {a, b}) {
                Nodes.until(
                        "it is read",
                        () -> LATER.toString().equals(each.statistics().text("tls.valid.until")));
            }

            denied(old);
            accepted(channel.crashReport(CONTENT).orElseThrow());
        }
    }

    private void replace(Path by) throws IOException {
        Path old = authority.trusted().resolveSibling(by.getFileName());
        Files.move(by, old, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
