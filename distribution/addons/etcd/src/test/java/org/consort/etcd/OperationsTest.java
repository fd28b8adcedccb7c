package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.consort.Group;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests health probes, metrics, and the renewal of certificates. */
@Tag("full")
class OperationsTest extends ThreeServers {

    private static final String TOKEN = "t".repeat(32);

    @TempDir
    private Path folder;

    private HttpClient http = HttpClient.newHttpClient();

    @Test
    void metrics_endpoint_needs_a_token_and_readyz_but_not_livez_fails_when_the_node_is_cut_off() throws Exception {
        a.put("k", "v");
        assertTrue(get(servers.get(0), "/metrics", "").body().contains("\netcd_debugging_mvcc_keys_total 1\n"));
        Path tokens = writePrivate(folder.resolve("tokens"), "prometheus:read = " + TOKEN);
        EtcdServer server = start(consort.group("a"), Map.of("credentials", tokens.toString()));

        assertEquals("ok\n", get(server, "/readyz", "").body());
        assertEquals(401, get(server, "/metrics", "").statusCode());
        assertTrue(get(server, "/metrics", TOKEN).body().contains("\netcd_server_has_leader 1\n"));

        consort.cut("a");
        consort.awaitState("a", Group.State.BLOCKED);
        assertEquals(200, get(server, "/livez", "").statusCode());
        assertEquals(200, get(server, "/readyz?exclude=linearizable_read", "").statusCode());
        assertEquals(503, get(server, "/readyz", "").statusCode());
        assertTrue(get(server, "/metrics", TOKEN).body().contains("\netcd_server_has_leader 0\n"));
    }

    @Test
    void renewed_certificate_is_loaded_only_if_its_key_matches() throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        CertificateBuilder builder = new CertificateBuilder().addSanIpAddress("127.0.0.1");
        X509Bundle first = builder.subject("CN=first").buildIssuedBy(authority);
        X509Bundle second = builder.subject("CN=second").buildIssuedBy(authority);
        mount(first, first);
        EtcdServer server = start(
                consort.group("a"),
                Map.of("tls.certificate", folder + "/data/certificate", "tls.key", folder + "/data/key"));
        assertEquals("CN=first", connect(server, authority));

        mount(second, first);
        awaitMetric(server, "consort_etcd_tls_reload_failed 1");
        assertEquals("CN=first", connect(server, authority));

        mount(second, second);
        awaitMetric(server, "consort_etcd_tls_reload_failed 0");
        assertEquals("CN=second", connect(server, authority));
    }

    @Test
    void reloaded_certificate_with_an_unsupported_key_type_is_rejected() throws Exception {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=a").setIsCertificateAuthority(true);
        X509Bundle old = builder.buildSelfSigned();
        TlsFiles files = load(old);

        mount(builder.algorithm(CertificateBuilder.Algorithm.ed25519).buildSelfSigned(), old);
        files.reload(Runnable::run);

        assertTrue(files.hasError());
    }

    @Test
    void next_server_may_not_replace_a_good_certificate_by_an_expired_one() throws Exception {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=a").setIsCertificateAuthority(true);
        TlsFiles good = load(builder.buildSelfSigned());
        TlsFiles expired = load(builder.notBefore(Instant.EPOCH)
                .notAfter(Instant.ofEpochSecond(1))
                .buildSelfSigned());

        assertThrows(IllegalArgumentException.class, () -> good.checkSuccessor(expired));
        expired.checkSuccessor(expired);
    }

    private TlsFiles load(X509Bundle bundle) throws IOException {
        mount(bundle, bundle);
        return new TlsFiles(folder.resolve("data/certificate"), folder.resolve("data/key"), Optional.empty());
    }

    /** Writes new TLS files and activates them by swapping a symbolic link, as Kubernetes does. */
    private void mount(X509Bundle certificate, X509Bundle key) throws IOException {
        Path version = Files.createTempDirectory(folder, "version");
        Files.writeString(version.resolve("certificate"), certificate.getCertificatePEM());
        writePrivate(version.resolve("key"), key.getPrivateKeyPEM());
        Files.move(
                Files.createSymbolicLink(folder.resolve("next"), version),
                folder.resolve("data"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Opens a new connection, and returns the subject of the server's certificate. */
    private String connect(EtcdServer server, X509Bundle authority) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {authority.toTrustManager()}, null);
        http = HttpClient.newBuilder().sslContext(tls).build();
        return get(server, "/livez", "")
                .sslSession()
                .orElseThrow()
                .getPeerPrincipal()
                .getName();
    }

    private void awaitMetric(EtcdServer server, String line) throws Exception {
        Instant deadline = Instant.now().plusSeconds(30);
        while (get(server, "/metrics", "").body().lines().noneMatch(line::equals)) {
            assertTrue(Instant.now().isBefore(deadline), line);
        }
    }

    private static Path writePrivate(Path file, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rw-------"));
    }

    private HttpResponse<String> get(EtcdServer server, String path, String token) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(server.url() + path))
                        .header("Authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
