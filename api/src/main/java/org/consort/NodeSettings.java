package org.consort;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configuration of a node: its name, its properties, and the settings of each transport.
 *
 * @param name stable name of the node; must be unique among the nodes that connect to each other
 * @param properties properties that this node announces to its groups; see {@link Member#properties}
 * @param transports the settings of each transport by its name, for example {@code tcp → {port=7800}}. If the name is
 *     not a transport type, the setting {@code type} is required, as in {@code fast → {type=tcp, port=7900}}
 * @param shutdownHook whether {@link Node#start} registers a hook that closes the node when the JVM shuts down, as it
 *     does on SIGTERM
 * @param data the directory in which the node keeps its files, in a subdirectory with its name. If empty, the system
 *     property {@code consort.data} applies
 */
public record NodeSettings(
        String name,
        Map<String, String> properties,
        Map<String, Map<String, String>> transports,
        boolean shutdownHook,
        Optional<Path> data) {

    /** Creates settings with a shutdown hook. */
    public NodeSettings(String name, Map<String, String> properties, Map<String, Map<String, String>> transports) {
        this(name, properties, transports, true, Optional.empty());
    }

    /** Copies the maps and checks the name. */
    public NodeSettings {
        Names.check("node name", name);
        properties = Map.copyOf(properties);
        Map<String, Map<String, String>> copy = new TreeMap<>();
        transports.forEach((named, settings) -> copy.put(named, Map.copyOf(settings)));
        transports = Map.copyOf(copy);
    }

    /** Returns the default settings for a node of this name. */
    public static NodeSettings named(String name) {
        return new NodeSettings(name, Map.of(), Map.of());
    }

    /** Returns a copy with one more transport setting. */
    public NodeSettings with(String transport, String key, String value) {
        Map<String, Map<String, String>> all = new LinkedHashMap<>(transports);
        Map<String, String> one = new LinkedHashMap<>(all.getOrDefault(transport, Map.of()));
        one.put(key, value);
        all.put(transport, one);
        return new NodeSettings(name, properties, all, shutdownHook, data);
    }

    /** Returns a copy with one more property. */
    public NodeSettings property(String key, String value) {
        Map<String, String> more = new LinkedHashMap<>(properties);
        more.put(key, value);
        return new NodeSettings(name, more, transports, shutdownHook, data);
    }

    /**
     * Returns a copy with or without the shutdown hook. The JVM runs all hooks at the same time. So turn it off, and
     * close the node yourself, if your own hook or your framework uses a group during the shutdown.
     */
    public NodeSettings shutdownHook(boolean enabled) {
        return new NodeSettings(name, properties, transports, enabled, data);
    }

    /** Returns a copy with a data directory, which durable groups require. Nodes with different names can share one. */
    public NodeSettings data(Path directory) {
        return new NodeSettings(name, properties, transports, shutdownHook, Optional.of(directory));
    }
}
