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
 * Manages the configurations of one group's features in Config Admin. Each configuration is a map of properties, and is
 * identified by its PID.
 */
final class FeatureConfigurations {

    /**
     * The private property that holds the name of the group that owns a configuration. The launcher also uses this
     * property name.
     */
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

    /**
     * Returns the properties of a configuration, without the metadata that Config Admin, File Install and this class
     * add.
     */
    static Map<String, Object> values(Configuration configuration) {
        Map<String, Object> values = new HashMap<>(FrameworkUtil.asMap(configuration.getProperties()));
        values.keySet().removeAll(METADATA);
        return values;
    }

    /** Returns true if two sets of properties are equal, apart from metadata. Array values are compared by content. */
    static boolean same(Map<String, Object> one, Map<String, Object> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .allMatch(key -> METADATA.contains(key) || Objects.deepEquals(one.get(key), other.get(key)));
    }

    /**
     * Throws if a wanted configuration has a PID that is reserved for the container, or already exists with other
     * values and does not belong to this group.
     */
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
     * Creates, updates and deletes the group's configurations to match the wanted ones. Does not touch configurations
     * that are unchanged or that do not belong to this group.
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
            // Remove File Install's file name property. With it, File Install would apply that file's settings to this
            // configuration, instead of the configuration that the file is named after.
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

    /**
     * Converts numbers and booleans to strings, for comparison with the values from a file in etc/, which are untyped.
     */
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
