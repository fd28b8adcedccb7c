package org.consort.spring.boot;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.internal.EmbeddedProperties;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.TokenFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Translates the Spring properties {@code consort.*} into Consort's own settings. Consort itself validates those
 * settings.
 */
final class ConsortProperties {

    private static final Logger LOG = PlainTextLogger.of(ConsortProperties.class);

    private final Values values;
    private final Map<String, String> group = new TreeMap<>();
    private final boolean isLocal;
    private final String application;

    record Values(
            @Nullable Boolean local,
            @DefaultValue("") String data,
            @DefaultValue LeaderValues leader,
            @DefaultValue ActuatorValues actuator,
            @DefaultValue NodeValues node,
            @DefaultValue Map<String, String> group,
            @DefaultValue Map<String, Map<String, String>> transports) {}

    record LeaderValues(@DefaultValue("30s") Duration timeout) {}

    record ActuatorValues(@DefaultValue("") String credentials) {}

    record NodeValues(
            @DefaultValue("") String name, @DefaultValue Map<String, String> properties) {}

    ConsortProperties(Environment environment) {
        Binder binder = Binder.get(environment);
        application = environment.getProperty("spring.application.name", "").strip();
        values = binder.bindOrCreate(
                "consort",
                Bindable.of(Values.class),
                new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
        isLocal = LocalMode.isOn(values.local(), environment);
        group.putAll(values.group());
        // In the map, a list appears as seeds.0, seeds.1 and so on, merged from all property sources. Bind it again as
        // a list, so that it comes from only one source.
        for (String key : values.group().keySet()) {
            if (key.matches(".+\\.\\d+")) {
                String list = key.substring(0, key.lastIndexOf('.'));
                group.remove(key);
                group.put(
                        list,
                        String.join(
                                ",",
                                binder.bind("consort.group." + list, String[].class)
                                        .get()));
            }
        }
    }

    /** Starts the node without a shutdown hook, because Spring closes the node after the beans that use it. */
    Node startNode() {
        return checked(() -> Node.start(nodeSettings().shutdownHook(false)));
    }

    /**
     * Starts to join the group, but does not wait until it has joined. If instances are started one after another, the
     * first one would otherwise wait forever.
     */
    Group join(Node node) {
        return checked(() -> node.join(groupSettings()));
    }

    private NodeSettings nodeSettings() {
        // Without any settings, the node needs no fixed port: only a group bean of the application can use it.
        if (isLocal
                || group.isEmpty()
                        && values.transports().isEmpty()
                        && values.data().isEmpty()
                        && values.node().equals(new NodeValues("", Map.of()))) {
            return NodeSettings.named("local").with("tcp", "port", "0");
        }
        Map<String, String> properties = new TreeMap<>(values.node().properties());
        // Declare that this node has no console. Otherwise the consoles of other members would link to one here.
        properties.putIfAbsent("console", "none");
        NodeSettings settings = new NodeSettings(nodeName(), properties, values.transports());
        return values.data().isEmpty() ? settings : settings.data(Path.of(values.data()));
    }

    private String nodeName() {
        return values.node().name().isEmpty()
                ? rules().defaultNodeName(!values.data().isEmpty())
                : values.node().name();
    }

    private EmbeddedProperties rules() {
        String transport = group.getOrDefault("transport", "tcp");
        return new EmbeddedProperties(
                transport, values.transports().getOrDefault(transport, Map.of()), ConsortPropertyException::new);
    }

    private GroupSettings groupSettings() {
        GroupSettings defaults =
                GroupSettings.named(group.containsKey("name") ? group.get("name") : defaultGroupName());
        if (isLocal) {
            LOG.warn(
                    "CONSORT-B103 Consort runs one local member, which shares no locks, leaders or data with other instances. To form a group, {}",
                    values.local() == null ? "set consort.group.seeds" : "remove consort.local");
            return defaults.with("bootstrap.delay.ms", "0");
        }
        String protocol = group.getOrDefault("protocol", defaults.protocol());
        Map<String, String> settings = new TreeMap<>(group);
        settings.keySet().removeAll(Set.of("name", "protocol", "transport", "seeds"));
        return new GroupSettings(defaults.name(), protocol, rules().transport(), seeds(), settings);
    }

    /**
     * Derives the group's name from the application's name, so that an instance never joins the group of another
     * application that has taken over one of its seed addresses.
     */
    private String defaultGroupName() {
        if (application.matches("[\\w.-]{0," + MemberId.NAME_LIMIT + "}")) {
            return application.isEmpty() ? "main" : application;
        }
        // Append a hash, so that application names that differ only in replaced or truncated characters give different
        // group names.
        String hash = "-%08x".formatted(application.hashCode());
        String valid = application.replaceAll("[^\\w.-]", "-");
        return valid.substring(0, Math.min(valid.length(), MemberId.NAME_LIMIT - hash.length())) + hash;
    }

    /** Returns how long a call of an {@link IfLeader} method waits for the election. */
    Duration leaderTimeout() {
        return values.leader().timeout();
    }

    /** Returns the tokens that the Actuator's write operations accept, or empty if none are configured. */
    Optional<TokenFile> actuatorTokens() {
        try {
            return Optional.of(values.actuator().credentials())
                    .filter(file -> !file.isEmpty())
                    .map(file -> TokenFile.read(
                            Path.of(file), "the Actuator endpoint", PlainTextLogger.of(TokenFile.class)::error));
        } catch (IllegalArgumentException e) {
            throw new ConsortPropertyException("consort.actuator.credentials", String.valueOf(e.getMessage()));
        }
    }

    private List<String> seeds() {
        List<String> seeds = List.of(StringUtils.tokenizeToStringArray(group.getOrDefault("seeds", ""), ","));
        if (seeds.isEmpty()) {
            throw new ConsortPropertyException(
                    "consort.group.seeds",
                    "without seeds (CONSORT_GROUP_SEEDS), each instance would lead a group of its own");
        }
        rules().checkSeeds(seeds);
        return seeds;
    }

    private <T> T checked(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | UncheckedIOException e) {
            String why = String.valueOf(e.getMessage());
            var failure = new ConsortPropertyException(propertiesIn(why), why);
            failure.initCause(e);
            throw failure;
        }
    }

    /**
     * Returns the names of the properties that one of Consort's error messages refers to: the properties whose keys the
     * message quotes or, if there are none, the properties whose values it contains.
     */
    private String propertiesIn(String message) {
        Map<String, String> all =
                new TreeMap<>(Map.of("consort.node.name", values.node().name(), "consort.data", values.data()));
        group.forEach((key, value) -> all.put("consort.group." + key, value));
        values.transports()
                .forEach((name, settings) ->
                        settings.forEach((key, value) -> all.put("consort.transports." + name + "." + key, value)));
        String detail = message.replaceAll("^(group|transport|node) [^:']*:|closest match: '[^']*'", "");
        List<String> quoted = Pattern.compile("'([\\w.-]+)'")
                .matcher(detail)
                .results()
                .map(match -> "." + match.group(1) + ".")
                .toList();
        Predicate<Map.Entry<String, String>> byKey =
                property -> quoted.stream().anyMatch((property.getKey() + ".")::contains);
        Predicate<Map.Entry<String, String>> byValue =
                property -> Stream.of(StringUtils.tokenizeToStringArray(property.getValue(), ","))
                        .anyMatch(detail::contains);
        return Stream.of(byKey, byValue)
                .map(isMentioned -> all.entrySet().stream()
                        .filter(isMentioned)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.joining(" or ")))
                .filter(names -> !names.isEmpty())
                .findFirst()
                .orElse(message.startsWith("transport") ? "consort.transports.*" : "consort.*");
    }
}
