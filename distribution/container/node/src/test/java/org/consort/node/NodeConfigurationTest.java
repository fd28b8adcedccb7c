package org.consort.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import org.consort.internal.osgi.ConfigurationVersion;
import org.junit.jupiter.api.Test;

class NodeConfigurationTest {

    @Test
    void data_setting_overrides_the_framework_property_which_overrides_the_home() {
        assertEquals(Path.of("/a"), NodeConfiguration.dataDirectory("/a", Map.of("consort.data", "/b")::get));
        assertEquals(
                Path.of("/b"),
                NodeConfiguration.dataDirectory("", Map.of("consort.data", "/b", "consort.home", "/c")::get));
        assertEquals(Path.of("/c/data"), NodeConfiguration.dataDirectory("", Map.of("consort.home", "/c")::get));
    }

    @Test
    void data_directory_is_rejected_if_unset_or_in_a_framework_cache_or_not_in_container_properties() {
        assertRefused("no data directory", "", Map.of());
        assertRefused("is cleaned", "felix-cache/consort", Map.of());
        assertRefused("is cleaned", "/cache/consort", Map.of("org.osgi.framework.storage", "/cache"));
        assertRefused("is cleaned", "/karaf/data/consort", Map.of("karaf.data", "/karaf/data"));
        assertRefused("container.properties", "/a", Map.of("consort.home", "/c"));
    }

    @Test
    void keys_that_the_osgi_container_adds_are_not_treated_as_settings() {
        Map<String, Object> given =
                Map.of("name", "a", "org.apache.karaf.features.configKey", "x", ":configurator:policy", "force");
        assertEquals(Map.of("name", "a"), ConfigurationVersion.of(given).settings());
    }

    private static void assertRefused(String why, String setting, Map<String, String> framework) {
        String message = assertThrows(
                        IllegalArgumentException.class, () -> NodeConfiguration.dataDirectory(setting, framework::get))
                .getMessage();
        assertTrue(message.contains(why), message);
    }
}
