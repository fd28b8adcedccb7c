package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.consort.GroupSettings;
import org.consort.host.JvmNodeFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a group's setting is refused if no module would read it. */
class IgnoredSettingsTest {

    private static final GroupSettings GROUP = GroupSettings.named("orders");

    @ParameterizedTest
    @CsvSource({"ring, quorum.storage, quorum", "ring, quorum.storge, quorum", "quorum, ring.resilience, ring"})
    void a_node_refuses_a_setting_of_another_protocol(String protocol, String key, String owner) {
        try (ScriptedCluster cluster = new ScriptedCluster(protocol)) {
            cluster.settings = cluster.settings.with(key, "1");

            assertRefused(
                    () -> cluster.start("a"),
                    "'" + key + "' has no effect, because the protocol is " + protocol + ". Set protocol = " + owner);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            quorum.storage      | durable | 'quorum.storage' has no effect
            memory.limit.bytes  | 1MiB    | 'abstractions' does not list 'memory'
            database.limt.bytes | 1MiB    | closest match: 'limit.bytes'
            abstractions        | databse | there is no model 'databse'
            security.operators  | a b     | 'security.operators' must list different node names
            """)
    void the_doctors_check_refuses_what_a_node_refuses(String key, String value, String reason) {
        assertRefused(
                () -> JvmNodeFactory.check(
                        GROUP.with("abstractions", "database").with(key, value)),
                reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1 b:2", "a:1;b:2", "security = encrypted"})
    void a_seed_that_is_not_one_address_is_refused(String seed) {
        assertRefused(() -> JvmNodeFactory.check(GROUP.seeds("c:3", seed)), "is not one address");
    }

    @Test
    void the_letter_case_of_the_protocol_does_not_matter() {
        try (ScriptedCluster cluster = new ScriptedCluster("quorum")) {
            cluster.settings = cluster.settings.protocol("QUORUM").with("quorum.window.bytes", "64KiB");

            assertEquals("quorum", cluster.start("a").stack().protocol());
        }
    }

    private static void assertRefused(Executable call, String reason) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, call).getMessage());
        assertTrue(message.contains(reason), message);
    }
}
