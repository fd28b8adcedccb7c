package org.consort.vertx;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.consort.internal.EmbeddedProperties;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Translates the properties {@code consort.*} into Consort's own settings, which Consort then validates. The names are
 * those of the Spring Boot starter. Methods throw {@link IllegalArgumentException} for an invalid property.
 */
final class ClusterSettings {

    static final String SERIALIZABLE = "consort.vertx.serializable";

    private static final Logger LOG = PlainTextLogger.of(ClusterSettings.class);
    private static final String SEEDS = "consort.group.seeds";
    private static final String NAME = "consort.node.name";
    private static final String DATA = "consort.data";
    private static final String LOCAL = "consort.local";
    private static final Pattern KNOWN = Pattern.compile("consort\\.(local|data|node\\.name|vertx\\.serializable"
            + "|(group|node\\.properties|transports\\.[^.]+)\\..+)");

    private final Map<String, String> values = new TreeMap<>();

    /** A system property overrides an environment variable. */
    ClusterSettings(Map<String, String> environment, Map<?, ?> systemProperties) {
        // Unknown variables are no mistake: Kubernetes, for example, sets some for a service that is named consort.
        environment.forEach((name, value) -> put(name.toLowerCase(Locale.ROOT).replace('_', '.'), value));
        systemProperties.forEach((name, value) -> {
            if (!put(name.toString(), value.toString()) && name.toString().startsWith("consort.")) {
                LOG.warn("CONSORT-V101 the Vert.x cluster manager does not know the system property '{}'", name);
            }
        });
    }

    static ClusterSettings ofProcess() {
        return new ClusterSettings(System.getenv(), System.getProperties());
    }

    private boolean put(String key, String value) {
        boolean isKnown = KNOWN.matcher(key).matches();
        if (isKnown) {
            values.put(key, value.strip());
        }
        return isKnown;
    }

    SerializableClasses serializable() {
        return new SerializableClasses(items(SERIALIZABLE));
    }

    NodeSettings node() {
        if (isLocal()) {
            return NodeSettings.named("local").with("tcp", "port", "0");
        }
        Map<String, String> properties = under("consort.node.properties.");
        // Otherwise the consoles of other members would link to one here.
        properties.putIfAbsent("console", "none");
        Map<String, Map<String, String>> transports = new TreeMap<>();
        under("consort.transports.").keySet().stream()
                .map(key -> key.substring(0, key.indexOf('.')))
                .forEach(name -> transports.put(name, under("consort.transports." + name + ".")));
        return new NodeSettings(
                nodeName(), properties, transports, true, text(DATA).map(Path::of));
    }

    private String nodeName() {
        return text(NAME).orElseGet(() -> rules().defaultNodeName(text(DATA).isPresent()));
    }

    private EmbeddedProperties rules() {
        return new EmbeddedProperties(
                transport(), under("consort.transports." + transport() + "."), ClusterSettings::invalid);
    }

    GroupSettings group() {
        Map<String, String> group = under("consort.group.");
        GroupSettings defaults = GroupSettings.named(group.getOrDefault("name", "vertx"));
        if (isLocal()) {
            LOG.warn("CONSORT-V102 Vert.x runs as a cluster of one node. To form a group, remove consort.local");
            return defaults.with("bootstrap.delay.ms", "0");
        }
        String protocol = group.getOrDefault("protocol", defaults.protocol());
        group.keySet().removeAll(Set.of("name", "protocol", "transport", "seeds"));
        return new GroupSettings(defaults.name(), protocol, transport(), seeds(), group);
    }

    /** Returns the address on which the group's transport listens, unless that is the default. */
    Optional<String> bindAddress() {
        return isLocal() ? Optional.empty() : text("consort.transports." + transport() + ".bind");
    }

    private String transport() {
        return text("consort.group.transport").orElse("tcp");
    }

    private List<String> seeds() {
        List<String> seeds = items(SEEDS);
        if (seeds.isEmpty()) {
            throw invalid(
                    SEEDS,
                    "without seeds (CONSORT_GROUP_SEEDS), each node would form a cluster of its own."
                            + " List the nodes as HOST:PORT,HOST:PORT, or set consort.local=true to run one node");
        }
        rules().checkSeeds(seeds);
        return seeds;
    }

    static String hostOf(String hostAndPort) {
        return hostAndPort.replaceAll("^\\[|]?:\\d+$", "");
    }

    private boolean isLocal() {
        String local = text(LOCAL).orElse("false");
        if (!local.matches("true|false")) {
            throw invalid(LOCAL, "'" + local + "' is neither true nor false");
        } else if (local.equals("true") && text(SEEDS).isPresent()) {
            throw invalid(LOCAL, "it is true although " + SEEDS + " is set, so each node would run alone");
        }
        return local.equals("true");
    }

    private Optional<String> text(String key) {
        return Optional.ofNullable(values.get(key)).filter(value -> !value.isEmpty());
    }

    private List<String> items(String key) {
        return Stream.of(text(key).orElse("").split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Returns the properties that begin with a prefix, without that prefix. */
    private Map<String, String> under(String prefix) {
        Map<String, String> found = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }

    static IllegalArgumentException invalid(String key, String why) {
        return new IllegalArgumentException("property " + key + ": " + why);
    }
}
