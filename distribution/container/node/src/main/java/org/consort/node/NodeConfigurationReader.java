package org.consort.node;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.NodeSettings;
import org.consort.spi.Settings;

/** Reads the configuration of a node, for a container and for the doctor. */
public final class NodeConfigurationReader {

    private static final List<String> KNOWN = List.of("name", "properties", "data");

    private NodeConfigurationReader() {}

    /**
     * Returns the node's name and properties.
     *
     * @throws IllegalArgumentException if a setting is unknown, invalid or missing
     */
    public static NodeSettings read(Map<String, String> configuration) {
        Settings given = new Settings(ConsortMetaType.NODE, configuration).allow(KNOWN);
        return new NodeSettings(
                GroupConfiguration.name(configuration), properties(given.text("properties", "")), Map.of());
    }

    private static Map<String, String> properties(String pairs) {
        Map<String, String> map = new LinkedHashMap<>();
        for (String pair : Settings.items(pairs)) {
            int at = pair.indexOf('=');
            if (at < 1) {
                throw new IllegalArgumentException(
                        "org.consort.node: 'properties' has '" + pair + "'; write key=value");
            }
            String key = pair.substring(0, at).trim();
            if (map.put(key, pair.substring(at + 1).trim()) != null) {
                throw new IllegalArgumentException("org.consort.node: 'properties' repeats the key '" + key + "'");
            }
        }
        return map;
    }
}
