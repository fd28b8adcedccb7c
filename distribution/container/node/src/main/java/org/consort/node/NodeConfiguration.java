package org.consort.node;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.consort.NodeSettings;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ManagedConfiguration;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.slf4j.Logger;

/**
 * Checks each version of the configuration {@code org.consort.node}. A change restarts the node. The change is refused
 * if the node holds the state of a group, because making the same change at all nodes would erase the groups that are
 * kept only in memory.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = ConsortMetaType.NODE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Capability(
        namespace = "osgi.service",
        effective = "active",
        attribute = "objectClass:List<String>=\"org.consort.node.NodeConfiguration$Accepted\"")
public final class NodeConfiguration {

    private static final Logger LOG = PlainTextLogger.of(NodeConfiguration.class);

    /**
     * The configuration in effect. This service outlives the component, so that a deleted file does not stop the node.
     */
    public static final class Accepted {
        final NodeSettings settings;
        final Path data;
        volatile BooleanSupplier isNodeNeeded = () -> false;
        private volatile Runnable withdraw = () -> {};

        private Accepted(NodeSettings settings, Path data) {
            this.settings = settings;
            this.data = data;
        }
    }

    private final BundleContext bundles;
    private final ManagedConfiguration configuration;

    /**
     * A refused version of the configuration, which stays refused until the container restarts. Otherwise it could take
     * effect unexpectedly, for example while the node rejoins.
     */
    private Map<String, String> deferred = Map.of();

    /** Applies the node's initial configuration. */
    @Activate
    public NodeConfiguration(BundleContext bundles, Map<String, Object> properties) {
        this.bundles = bundles;
        configuration = new ManagedConfiguration(bundles, properties, this::apply, ManagedConfiguration.logTo(LOG));
        configuration.apply();
    }

    /** Applies a changed configuration of the node. */
    @Modified
    public void modified(Map<String, Object> properties) {
        configuration.update(properties);
    }

    /** Stops applying changes of the configuration. The node keeps running. */
    @Deactivate
    public void deactivate() {
        configuration.close();
    }

    private Optional<String> apply(Map<String, String> next) {
        deferred = next.equals(deferred) ? deferred : Map.of();
        Accepted wanted = new Accepted(
                NodeConfigurationReader.read(next), dataDirectory(next.getOrDefault("data", ""), bundles::getProperty));
        ServiceReference<Accepted> reference = bundles.getServiceReference(Accepted.class);
        if (reference != null) {
            Accepted present = bundles.getService(reference);
            if (present.settings.equals(wanted.settings) && present.data.equals(wanted.data)) {
                return Optional.empty();
            }
            if (next.equals(deferred) || present.isNodeNeeded.getAsBoolean()) {
                deferred = next;
                throw new IllegalStateException(
                        "the node continues with its previous settings, because it holds the state of a group. To apply the change, restart the containers one at a time");
            }
            present.withdraw.run();
        }
        wanted.withdraw = bundles.registerService(Accepted.class, wanted, null)::unregister;
        return Optional.empty();
    }

    /**
     * Returns the node's data directory: the setting {@code data} if it is set, otherwise the framework property
     * {@code consort.data}, otherwise a directory in the home of Consort's own container.
     */
    static Path dataDirectory(String setting, Function<String, @Nullable String> framework) {
        String home = framework.apply("consort.home");
        if (home != null && !setting.isEmpty()) {
            throw new IllegalArgumentException("org.consort.node: this container's tools would not find 'data':"
                    + " remove it, and set consort.data in etc/container.properties");
        }
        String named = setting.isEmpty() ? framework.apply("consort.data") : setting;
        if (named == null) {
            if (home == null) {
                throw new IllegalArgumentException("org.consort.node: the node has no data directory:"
                        + " set 'data' in this configuration, or the framework property consort.data");
            }
            return Path.of(home, "data");
        }
        Path data = Path.of(named).toAbsolutePath().normalize();
        refuseInside(data, Objects.toString(framework.apply(Constants.FRAMEWORK_STORAGE), "felix-cache"));
        refuseInside(data, framework.apply("karaf.data"));
        return data;
    }

    private static void refuseInside(Path data, @Nullable String cache) {
        if (cache != null && data.startsWith(Path.of(cache).toAbsolutePath().normalize())) {
            throw new IllegalArgumentException("org.consort.node: the data directory " + data + " is in " + cache
                    + ", which is deleted when the container is cleaned: choose another directory");
        }
    }
}
