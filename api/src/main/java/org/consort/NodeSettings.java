package org.consort;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The configuration of a node: its name, its properties, and the settings of each transport. Immutable. */
public final class NodeSettings {

    private final String name;
    private final Map<String, String> properties;
    private final Map<String, Map<String, String>> transports;
    private final boolean shutdownHook;
    private final Optional<Path> data;

    /** Copies the maps and checks the name. */
    @Provisional
    public NodeSettings(
            String name,
            Map<String, String> properties,
            Map<String, Map<String, String>> transports,
            boolean shutdownHook,
            Optional<Path> data) {
        Names.check("node name", name);
        Map<String, Map<String, String>> copy = new TreeMap<>();
        transports.forEach((named, settings) -> copy.put(named, Map.copyOf(settings)));
        this.name = name;
        this.properties = Map.copyOf(properties);
        this.transports = Map.copyOf(copy);
        this.shutdownHook = shutdownHook;
        this.data = data;
    }

    /** Creates settings with the shutdown hook enabled and no data directory. */
    @Provisional
    public NodeSettings(String name, Map<String, String> properties, Map<String, Map<String, String>> transports) {
        this(name, properties, transports, true, Optional.empty());
    }

    /** The stable name of the node. It must be unique among the nodes that connect to each other. */
    public String name() {
        return name;
    }

    /** The properties that this node announces to its groups; see {@link Member#properties}. */
    public Map<String, String> properties() {
        return properties;
    }

    /**
     * The settings of each transport by its name, for example {@code tcp → {port=7800}}. If the name is not a transport
     * type, the setting {@code type} is required, as in {@code fast → {type=tcp, port=7900}}.
     */
    public Map<String, Map<String, String>> transports() {
        return transports;
    }

    /**
     * Whether {@link Node#start} registers a hook that closes the node when the JVM shuts down, as it does on SIGTERM.
     */
    public boolean shutdownHook() {
        return shutdownHook;
    }

    /**
     * Returns the data directory. The node keeps its files in a subdirectory that is named after the node. If the
     * result is empty, the system property {@code consort.data} applies. Without either, a node that other machines can
     * reach uses {@code consort-data} in the working directory, and any other node keeps no files.
     */
    public Optional<Path> data() {
        return data;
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
     * Returns a copy with or without the shutdown hook. The JVM runs all hooks at the same time. So disable this hook,
     * and close the node yourself, if your own hook or your framework uses a group during the shutdown.
     */
    public NodeSettings shutdownHook(boolean enabled) {
        return new NodeSettings(name, properties, transports, enabled, data);
    }

    /**
     * Returns a copy with a data directory, which durable groups require. Nodes with different names can share a data
     * directory.
     */
    public NodeSettings data(Path directory) {
        return new NodeSettings(name, properties, transports, shutdownHook, Optional.of(directory));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeSettings that
                && name.equals(that.name)
                && properties.equals(that.properties)
                && transports.equals(that.transports)
                && shutdownHook == that.shutdownHook
                && data.equals(that.data);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, properties, transports, shutdownHook, data);
    }

    @Override
    public String toString() {
        return "NodeSettings[name=%s, properties=%s, transports=%s, shutdownHook=%s, data=%s]"
                .formatted(name, properties, transports, shutdownHook, data);
    }
}
