package org.consort.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.SecurityLevel;
import org.consort.spi.Settings;

/** Reads the configuration of a group, for a container and for the doctor. */
public final class GroupConfiguration {

    static final Map<String, String> DEFAULT_STACK = Map.of("protocol", "ring", "transport", "tcp");

    private static final List<String> OWN_KEYS = List.of("name", "protocol", "transport", "seeds");
    private static final List<String> PLAIN_KEYS = List.of(
            "name", "protocol", "transport", "seeds", "policy", "bootstrap", "abstractions", "workers", "security");

    private GroupConfiguration() {}

    /**
     * Returns the group's settings. An empty value counts as not set.
     *
     * @throws IllegalArgumentException if the name is missing or invalid, or a key without a dot is unknown
     */
    public static GroupSettings read(Map<String, String> given) {
        Map<String, String> rest = new TreeMap<>(given);
        rest.keySet().removeIf(Settings::isContainerKey);
        // Check only the keys without a dot here. Keys with dots are settings of the host, the protocol or a model, and
        // are checked once those modules are available.
        Map<String, String> plain = new TreeMap<>(rest);
        plain.keySet().removeIf(key -> key.contains("."));
        new Settings(ConsortMetaType.GROUP, plain).allow(PLAIN_KEYS);
        rest.keySet().removeAll(OWN_KEYS);
        rest.values().removeIf(String::isEmpty);
        return new GroupSettings(name(given), value(given, "protocol"), value(given, "transport"), seeds(given), rest);
    }

    /**
     * Returns the configuration that a node with this data directory starts with: the given configuration, merged with
     * the stack that the group last ran on.
     *
     * @throws IllegalArgumentException as {@link #read} does, or if the recorded stack can't be read
     */
    public static Map<String, String> atStart(Map<String, String> given, Path data) {
        return StackRecord.read(data, read(given).name())
                .map(last -> last.merge(given, false))
                .orElse(given);
    }

    static String name(Map<String, String> given) {
        if (value(given, "name").isEmpty()) {
            throw new IllegalArgumentException("'name' is missing: set it");
        }
        return value(given, "name");
    }

    /**
     * Returns the value of a key. If the key is not set, returns the default for {@code protocol} and
     * {@code transport}, and an empty string for other keys.
     */
    static String value(Map<String, String> given, String key) {
        String value = given.getOrDefault(key, "");
        return value.isEmpty() ? DEFAULT_STACK.getOrDefault(key, "") : value;
    }

    static List<String> seeds(Map<String, String> given) {
        return Settings.items(value(given, "seeds"));
    }

    /** The seeds, each with the name of its transport. */
    static List<String> namedSeeds(Map<String, String> given) {
        return seeds(given).stream()
                .map(seed -> seed.matches("[A-Za-z0-9._-]{1,64}@.*") ? seed : value(given, "transport") + "@" + seed)
                .toList();
    }

    static ProtocolStack stack(Map<String, String> given) {
        String protocol = value(given, "protocol");
        Settings own = new Settings("", read(given).settings()).under(protocol);
        return new ProtocolStack(protocol, value(given, "transport"), own.values());
    }

    /** Returns true if the configuration specifies exactly the given protocol stack. */
    static boolean hasStack(Map<String, String> given, ProtocolStack running) {
        return stack(given).equals(running);
    }

    /**
     * Returns a copy of the configuration with another stack, and without the settings of its former protocol. Each
     * seed remains an address on the transport that it was written for.
     */
    static Map<String, String> withStack(Map<String, String> given, ProtocolStack stack) {
        Map<String, String> all = new TreeMap<>(given);
        all.keySet().removeIf(key -> key.startsWith(stack.protocol() + ".") || isProtocolKey(given, key));
        stack.settings().forEach((key, value) -> all.put(stack.protocol() + "." + key, value));
        all.putAll(Map.of("protocol", stack.protocol(), "transport", stack.transport()));
        return withSeeds(all, namedSeeds(given));
    }

    /** Returns true if the key is a setting of the protocol that the configuration names. */
    static boolean isProtocolKey(Map<String, String> given, String key) {
        return key.startsWith(value(given, "protocol") + ".");
    }

    /** Returns a copy of the configuration with another transport. Seeds are treated as in {@link #withStack}. */
    static Map<String, String> withTransport(Map<String, String> given, String transport) {
        ProtocolStack stack = stack(given);
        return withStack(given, new ProtocolStack(stack.protocol(), transport, stack.settings()));
    }

    /** Returns a copy of the configuration with the security settings of another version. */
    static Map<String, String> withSecurity(Map<String, String> given, Map<String, String> version) {
        Map<String, String> all = new TreeMap<>(given);
        all.keySet().removeIf(GroupConfiguration::isSecurityKey);
        version.keySet().stream()
                .filter(GroupConfiguration::isSecurityKey)
                .forEach(key -> all.put(key, value(version, key)));
        return all;
    }

    static boolean haveSameSecurity(Map<String, String> one, Map<String, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(GroupConfiguration::isSecurityKey)
                .allMatch(key -> value(one, key).equals(value(other, key)));
    }

    /**
     * Returns the key of a security restriction that is in effect but is missing from the next version of the
     * configuration, if any. A missing line must not lift the restriction, because the file may be half written.
     */
    static Optional<String> droppedRestriction(Map<String, String> running, Map<String, String> next) {
        boolean hasLevel = !value(running, "security").matches("(?i)(none)?");
        return hasLevel && value(next, "security").isEmpty()
                ? Optional.of("security")
                : Stream.of("security.members", "security.operators")
                        .filter(key -> !value(running, key).isEmpty() && !next.containsKey(key))
                        .findFirst();
    }

    private static boolean isSecurityKey(String key) {
        return key.equals("security") || key.startsWith("security.");
    }

    /**
     * Returns the weakest security level that a node with this configuration accepts. The configuration must be valid.
     */
    static SecurityLevel minimumLevel(Map<String, String> given) {
        Settings settings = new Settings("", read(given).settings());
        return settings.choice("security.transition", settings.choice("security", SecurityLevel.NONE));
    }

    static Map<String, String> withSeeds(Map<String, String> given, List<String> namedSeeds) {
        String own = value(given, "transport") + "@";
        Map<String, String> all = new TreeMap<>(given);
        all.put(
                "seeds",
                String.join(
                        ",",
                        namedSeeds.stream()
                                .map(seed -> seed.startsWith(own) ? seed.substring(own.length()) : seed)
                                .toList()));
        return all;
    }

    /**
     * Returns the settings whose change requires a rejoin. These are all settings except the stack, the seeds, and the
     * settings of the given protocols.
     */
    static Map<String, String> local(Map<String, String> given, List<String> protocols) {
        Map<String, String> local = new TreeMap<>(read(given).settings());
        local.keySet().removeIf(key -> protocols.contains(key.replaceFirst("\\..*", "")));
        // Ignore the default policy, because configuration forms write it even if the user did not choose it.
        local.computeIfPresent("policy", (key, policy) -> policy.equalsIgnoreCase("majority") ? null : policy);
        return local;
    }
}
