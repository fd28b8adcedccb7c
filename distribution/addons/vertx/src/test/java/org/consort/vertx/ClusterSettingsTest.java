package org.consort.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSettingsTest {

    @Test
    void system_properties_override_environment_variables() {
        ClusterSettings settings = new ClusterSettings(
                Map.of(
                        "CONSORT_GROUP_SEEDS", "127.0.0.1:1, 127.0.0.1:2",
                        "CONSORT_GROUP_SUSPICION_TIMEOUT_MS", "900",
                        "CONSORT_TRANSPORTS_TCP_PORT", "1",
                        "CONSORT_SERVICE_HOST", "set by Kubernetes"),
                Map.of("consort.transports.tcp.port", "2", "consort.group.protocol", "quorum"));

        assertEquals(
                GroupSettings.named("vertx")
                        .protocol("quorum")
                        .seeds("127.0.0.1:1", "127.0.0.1:2")
                        .with("suspicion.timeout.ms", "900"),
                settings.group());
        assertEquals(
                NodeSettings.named("127.0.0.1-2").with("tcp", "port", "2").property("console", "none"),
                settings.node());
    }

    @ParameterizedTest
    @CsvSource({
        "group.seeds=, consort.group.seeds",
        "group.seeds=host, consort.group.seeds",
        "group.seeds=192.0.2.1:7800, consort.transports.tcp.bind",
        "group.seeds=127.0.0.1:1 local=true, consort.local",
        "local=yes, consort.local",
        "group.seeds=127.0.0.1:1 transports.tcp.port=0, consort.node.name",
        "group.seeds=127.0.0.1:1 data=files, consort.node.name"
    })
    void invalid_property_is_named(String properties, String culprit) {
        ClusterSettings settings = new ClusterSettings(
                Map.of(),
                Stream.of(properties.split(" "))
                        .map(property -> property.split("=", 2))
                        .collect(Collectors.toMap(parts -> "consort." + parts[0], parts -> parts[1])));

        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> {
                    settings.node();
                    settings.group();
                })
                .getMessage());

        assertTrue(message.startsWith("property " + culprit + ": "), message);
    }

    @Test
    void node_on_loopback_rejects_a_seeds_file_that_lists_another_machine(@TempDir Path folder) throws IOException {
        Path seeds = Files.writeString(folder.resolve("seeds"), "192.0.2.1:7800\n");
        ClusterSettings settings = new ClusterSettings(Map.of("CONSORT_GROUP_SEEDS", "file:" + seeds), Map.of());

        Throwable failure = assertThrows(IllegalArgumentException.class, settings::group);

        assertTrue(String.valueOf(failure.getMessage()).contains("consort.transports.tcp.bind"), failure::toString);
    }

    @Test
    void host_is_found_in_both_kinds_of_address() {
        assertEquals("127.0.0.1", ClusterSettings.hostOf("127.0.0.1:7800"));
        assertEquals("::1", ClusterSettings.hostOf("[::1]:7800"));
    }
}
