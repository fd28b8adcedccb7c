package org.consort.deployer;

import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/**
 * The configurations that one group's features have in Config Admin. Each is a map of properties, and is identified by
 * its PID.
 */
final class FeatureConfigurations {

    /** A private property with the name of the group. The launcher knows it, too. */
    static final String OWNER = ".consort.feature.group";

    private static final String FILE = "felix.fileinstall.filename";
    private static final String ANY_BUNDLE = "?";
    private static final Set<String> METADATA = Set.of(
            OWNER,
            FILE,
            Constants.SERVICE_PID,
            ConfigurationAdmin.SERVICE_FACTORYPID,
            ConfigurationAdmin.SERVICE_BUNDLELOCATION);
    private static final Pattern RESERVED = Pattern.compile(
            "(org\\.consort|org\\.apache\\.felix\\.(http|fileinstall|webconsole|scr))([.~|].*)?",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private final ConfigurationAdmin admin;
    private final String group;

    FeatureConfigurations(ConfigurationAdmin admin, String group) {
        this.admin = admin;
        this.group = group;
    }

    static List<Configuration> list(ConfigurationAdmin admin, String filter) throws IOException {
        try {
            Configuration[] found = admin.listConfigurations(filter);
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(filter, e);
        }
    }

    /** The properties, without those that Config Admin, File Install and this class add. */
    static Map<String, Object> values(Configuration configuration) {
        Map<String, Object> values = new HashMap<>(FrameworkUtil.asMap(configuration.getProperties()));
        values.keySet().removeAll(METADATA);
        return values;
    }

    /** Compares properties, whose values may be arrays. */
    static boolean same(Map<String, Object> one, Map<String, Object> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .allMatch(key -> METADATA.contains(key) || Objects.deepEquals(one.get(key), other.get(key)));
    }

    /** Throws if one of the configurations belongs to the container, or someone else has set it differently. */
    void check(Map<String, Map<String, Object>> wanted) throws IOException {
        for (String pid : wanted.keySet()) {
            if (RESERVED.matcher(pid).matches()) {
                throw new DeploymentException("configuration " + pid
                        + " belongs to the container, which a feature can't configure: set it in etc/ at each node");
            }
        }
        for (Configuration present : list(admin, "(service.pid=*)")) {
            Map<String, Object> values = wanted.get(present.getPid());
            if (values != null && !isOurs(present) && !same(asText(values), asText(values(present)))) {
                throw new DeploymentException(
                        "configuration " + present.getPid() + " is already set differently at this node, by "
                                + author(present) + ": delete it there, or remove it from the feature");
            }
        }
    }

    /**
     * Creates, updates and deletes the group's configurations. Leaves those alone that are unchanged, or that someone
     * else has set.
     */
    void apply(Map<String, Map<String, Object>> wanted) throws IOException {
        Map<String, Map<String, Object>> outdated = new LinkedHashMap<>(wanted);
        for (Configuration present : list(admin, "(service.pid=*)")) {
            Map<String, Object> values = wanted.get(present.getPid());
            if (!isOurs(present) || (values != null && same(values, values(present)))) {
                outdated.remove(present.getPid());
            } else if (values == null) {
                present.delete();
            }
        }
        for (Map.Entry<String, Map<String, Object>> each : outdated.entrySet()) {
            String[] pid = each.getKey().split("~", 2);
            Hashtable<String, Object> properties = new Hashtable<>(each.getValue());
            // File Install would put that file's settings into this configuration, instead of the one that the file
            // names.
            properties.keySet().removeIf(FILE::equalsIgnoreCase);
            properties.put(OWNER, group);
            Configuration configuration = pid.length == 1
                    ? admin.getConfiguration(pid[0], ANY_BUNDLE)
                    : admin.getFactoryConfiguration(pid[0], pid[1], ANY_BUNDLE);
            configuration.update(properties);
        }
    }

    private boolean isOurs(Configuration configuration) {
        return group.equals(configuration.getProperties().get(OWNER));
    }

    /** The values in a file in etc/ have no types. */
    private static Map<String, Object> asText(Map<String, Object> values) {
        Map<String, Object> texts = new HashMap<>(values);
        texts.replaceAll(
                (key, value) -> value instanceof Number || value instanceof Boolean ? value.toString() : value);
        return texts;
    }

    private static String author(Configuration configuration) {
        Dictionary<String, Object> properties = configuration.getProperties();
        if (properties.get(FILE) != null) {
            return String.valueOf(properties.get(FILE));
        }
        return properties.get(OWNER) == null
                ? "another user of Config Admin"
                : "a feature of group " + properties.get(OWNER);
    }
}
