package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Health;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.processes.Program;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateHealthTest {

    @TempDir
    private Path folder;

    @Tag("full")
    @Test
    void node_whose_certificate_expires_soon_is_ready_but_not_healthy() throws Exception {
        Path password = Files.writeString(Files.createTempFile(folder, "password", ""), "changeit");
        String keys = folder.resolve("keys.p12").toString();
        Program.jdk(
                        "keytool",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=a",
                        "-startdate",
                        "-80d",
                        "-validity",
                        "90",
                        "-keystore",
                        keys,
                        "-storepass",
                        "changeit")
                .run()
                .expect(0);
        try (Node node = Node.start(NodeSettings.named("a")
                .with("tcp", "port", "0")
                .with("tcp", "tls.keystore", keys)
                .with("tcp", "tls.truststore", keys)
                .with("tcp", "tls.password", password.toString()))) {
            Group group = node.join(GroupSettings.named("g").with("bootstrap.delay.ms", "0"));
            group.joined().join();
            Await.real(20_000)
                    .until("the expiry is known", () -> group.statistics().has("tls.valid.until"));

            Health health = Health.of(List.of(group));
            assertEquals(
                    List.of("CERTIFICATE_EXPIRING"),
                    health.problems().stream().map(Health.Problem::code).toList());
            assertTrue(health.isReady() && !health.isHealthy());
            Instant until = Instant.parse(group.statistics().text("tls.valid.until"));
            assertEquals(
                    10, Duration.between(Instant.now(), until).plusHours(12).toDays());
        }
    }
}
