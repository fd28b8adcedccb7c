package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.internal.RenewableCertificate;
import org.consort.spi.Settings;
import org.consort.spi.transport.ChannelRequest;
import org.consort.testkit.transport.Await;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsRenewalTest {

    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    @TempDir
    private Path folder;

    private Authority authority;
    private TlsFiles files;

    @BeforeEach
    void certify() {
        authority = new Authority(folder, "authority");
        files = new TlsFiles(authority.member("a"), authority.trusted(), authority.password());
    }

    @Test
    @Tag("full")
    void unusable_files_are_reported_and_do_not_replace_a_good_certificate() throws IOException {
        Tls tls = new Tls(files);
        tls.requireName(new MemberId("a", 1));

        Files.move(authority.member("b"), files.keystore(), StandardCopyOption.REPLACE_EXISTING);
        assertRejected(tls, "is for [b]");
        Path foreign = new Authority(folder.resolve("other"), "other").member("a");
        Files.move(foreign, files.keystore(), StandardCopyOption.REPLACE_EXISTING);
        assertRejected(tls, "trust store");
        authority.member("a", as -> as.notAfter(now.minusSeconds(60)));
        assertRejected(tls, "expired at");
        Files.writeString(files.keystore(), "half");
        assertRejected(tls, "can't be read");

        Instant later = now.plus(Duration.ofDays(20));
        authority.member("a", as -> as.notAfter(later));
        tls.renew();
        assertEquals(List.of(), tls.conditions());
        assertEquals(later.toString(), tls.statistics().text("tls.valid.until"));
    }

    @Test
    void working_transport_accepts_no_successor_until_the_files_are_usable() throws IOException {
        Settings settings = new Settings(
                "transport tcp",
                Map.of(
                        "port", "0",
                        "tls.keystore", files.keystore().toString(),
                        "tls.truststore", files.truststore().toString(),
                        "tls.password", files.password().toString()));
        try (TcpTransport working = new TcpTransport(TcpSettings.read(settings))) {
            working.open(
                    new ChannelRequest("g", new MemberId("a", 1), 10_000, 50_000_000),
                    new RecordingHandler(Await.real(20_000)));

            Files.move(authority.member("b"), files.keystore(), StandardCopyOption.REPLACE_EXISTING);
            assertStays(working, settings, "is for [b]");
            Path foreign = new Authority(folder.resolve("other"), "other").member("a");
            Files.move(foreign, files.keystore(), StandardCopyOption.REPLACE_EXISTING);
            assertStays(working, settings, "trust store");
            authority.member("a", as -> as.notAfter(now.minusSeconds(60)));
            assertStays(working, settings, "expired at");
            try (TcpTransport expired = new TcpTransport(TcpSettings.read(settings))) {
                assertDoesNotThrow(() -> expired.validateSuccessor(settings), "it has nothing to lose");
            }

            authority.member("a");
            assertDoesNotThrow(() -> working.validateSuccessor(settings));
        }
    }

    private static void assertStays(TcpTransport transport, Settings next, String reason) {
        Exception refusal = assertThrows(IllegalArgumentException.class, () -> transport.validateSuccessor(next));
        assertTrue(refusal.getMessage().contains(reason), refusal::toString);
    }

    @Test
    void certificate_of_another_node_is_unusable() {
        Tls tls = new Tls(files);

        assertThrows(IllegalArgumentException.class, () -> tls.requireName(new MemberId("b", 1)));

        assertEquals(List.of(Kind.CERTIFICATE_UNUSABLE), kinds(tls.conditions()));
    }

    private static void assertRejected(Tls tls, String reason) {
        tls.renew();
        assertEquals(List.of(Kind.CERTIFICATE_REJECTED), kinds(tls.conditions()));
        assertTrue(tls.conditions().get(0).message().contains(reason), tls.conditions()::toString);
    }

    @Test
    void certificate_that_is_not_trusted_at_the_start_is_reported_until_the_trust_store_has_its_authority()
            throws IOException {
        Path trusted = new Authority(folder.resolve("other"), "other").trusted();
        Tls tls = new Tls(new TlsFiles(files.keystore(), trusted, files.password()));
        assertEquals(List.of(Kind.CERTIFICATE_UNUSABLE), kinds(tls.conditions()));

        Files.copy(authority.trusted(), trusted, StandardCopyOption.REPLACE_EXISTING);
        tls.renew();

        assertEquals(List.of(), tls.conditions());
    }

    @ParameterizedTest
    @CsvSource({"PT1H, PT10M", "P90D, P15D", "P3650D, P30D"})
    void expiry_is_a_problem_before_it_happens(Duration life, Duration warning) {
        Instant end = now.plus(life);
        authority.member("a", as -> as.notBefore(now).notAfter(end));
        AtomicReference<Instant> time = new AtomicReference<>(end.minus(warning));
        RenewableCertificate<Certificates> certificate = new RenewableCertificate<>(source(), time::get);
        assertEquals(List.of(), certificate.conditions());

        time.set(end.minus(warning).plusSeconds(1));
        assertEquals(List.of(Kind.CERTIFICATE_EXPIRING), kinds(certificate.conditions()));
        time.set(end.plusSeconds(1));
        assertEquals(List.of(Kind.CERTIFICATE_UNUSABLE), kinds(certificate.conditions()));
    }

    @Test
    void certificate_that_is_not_valid_yet_is_used_as_soon_as_it_is() {
        AtomicReference<Instant> time = new AtomicReference<>(now);
        RenewableCertificate<Certificates> certificate = new RenewableCertificate<>(source(), time::get);
        authority.member("a", as -> as.notBefore(now.plusSeconds(60)));
        assertFalse(certificate.renew());

        time.set(now.plusSeconds(60));

        assertTrue(certificate.renew());
        assertEquals(List.of(), certificate.conditions());
    }

    private RenewableCertificate.Source<Certificates> source() {
        return new RenewableCertificate.Source<>() {
            @Override
            public List<Path> files() {
                return List.of(files.keystore());
            }

            @Override
            public Certificates load() {
                return files.read();
            }

            @Override
            public List<X509Certificate> chain(Certificates loaded) {
                return loaded.chain();
            }
        };
    }

    private static List<Kind> kinds(List<Condition> conditions) {
        return conditions.stream().map(Condition::kind).toList();
    }
}
