package org.consort;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a node for one group. Settings that are missing have the defaults in
 * {@code docs/reference/configuration.md}.
 *
 * @param name the group's name
 * @param protocol type of the protocol that a bootstrap node starts with; a joiner adopts the group's
 * @param transport name of the transport that a bootstrap node starts with; a joiner adopts the group's
 * @param seeds addresses where the node looks for the group, in the transport's format; its own address may be among
 *     them. An address on a different transport is prefixed with that transport's name, as in
 *     {@code main@127.0.0.1:7800}
 * @param settings host settings by their own names, and protocol settings as {@code PROTOCOL.name}, for example
 *     {@code ring.resilience}
 */
public record GroupSettings(
        String name, String protocol, String transport, List<String> seeds, Map<String, String> settings) {

    /** Copies the collections, removes spaces around the seeds, and checks the name. */
    public GroupSettings {
        Names.check("group name", name);
        seeds = seeds.stream().map(String::strip).toList();
        settings = Map.copyOf(settings);
    }

    /** Returns the default settings for a group: the ring protocol over the TCP transport. */
    public static GroupSettings named(String name) {
        return new GroupSettings(name, "ring", "tcp", List.of(), Map.of());
    }

    /** Returns a copy with these seeds. */
    public GroupSettings seeds(String... addresses) {
        return new GroupSettings(name, protocol, transport, List.of(addresses), settings);
    }

    /** Returns a copy with another protocol. */
    public GroupSettings protocol(String type) {
        return new GroupSettings(name, type, transport, seeds, settings);
    }

    /** Returns a copy with another transport. */
    public GroupSettings transport(String named) {
        return new GroupSettings(name, protocol, named, seeds, settings);
    }

    /** Returns a copy with one more setting. */
    public GroupSettings with(String key, String value) {
        Map<String, String> more = new LinkedHashMap<>(settings);
        more.put(key, value);
        return new GroupSettings(name, protocol, transport, seeds, more);
    }
}
