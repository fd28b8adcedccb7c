package org.consort;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node for one group. Settings that are missing have the defaults in
 * {@code docs/reference/configuration.md}. Immutable.
 */
public final class GroupSettings {

    private final String name;
    private final String protocol;
    private final String transport;
    private final List<String> seeds;
    private final Map<String, String> settings;

    /** Copies the collections, removes spaces around the seeds, and checks the name. */
    @Provisional
    public GroupSettings(
            String name, String protocol, String transport, List<String> seeds, Map<String, String> settings) {
        Names.check("group name", name);
        this.name = name;
        this.protocol = protocol;
        this.transport = transport;
        this.seeds = seeds.stream().map(String::strip).toList();
        this.settings = Map.copyOf(settings);
    }

    /** The group's name. */
    public String name() {
        return name;
    }

    /** Type of the protocol that a bootstrap node starts with; a joiner adopts the group's. */
    public String protocol() {
        return protocol;
    }

    /** Name of the transport that a bootstrap node starts with; a joiner adopts the group's. */
    public String transport() {
        return transport;
    }

    /**
     * Addresses where the node looks for the group, in the transport's format; its own address may be among them. An
     * address on a different transport is prefixed with that transport's name, as in {@code main@127.0.0.1:7800}.
     */
    public List<String> seeds() {
        return seeds;
    }

    /**
     * Returns all other settings. Host settings have no prefix, and protocol settings have the form
     * {@code PROTOCOL.name}, for example {@code ring.resilience}.
     */
    public Map<String, String> settings() {
        return settings;
    }

    /** Returns the default settings for a group: the ring protocol over the TCP transport. */
    public static GroupSettings named(String name) {
        return new GroupSettings(name, "ring", "tcp", List.of(), Map.of());
    }

    /** Returns a copy with these seeds, the addresses at which the node looks for the group. */
    public GroupSettings seeds(String... addresses) {
        return new GroupSettings(name, protocol, transport, List.of(addresses), settings);
    }

    /** Returns a copy with another protocol. */
    public GroupSettings protocol(String type) {
        return new GroupSettings(name, type, transport, seeds, settings);
    }

    /** Returns a copy that uses the transport with the given name. */
    public GroupSettings transport(String named) {
        return new GroupSettings(name, protocol, named, seeds, settings);
    }

    /** Returns a copy with one more setting. */
    public GroupSettings with(String key, String value) {
        Map<String, String> more = new LinkedHashMap<>(settings);
        more.put(key, value);
        return new GroupSettings(name, protocol, transport, seeds, more);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupSettings that
                && name.equals(that.name)
                && protocol.equals(that.protocol)
                && transport.equals(that.transport)
                && seeds.equals(that.seeds)
                && settings.equals(that.settings);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, protocol, transport, seeds, settings);
    }

    @Override
    public String toString() {
        return "GroupSettings[name=%s, protocol=%s, transport=%s, seeds=%s, settings=%s]"
                .formatted(name, protocol, transport, seeds, settings);
    }
}
