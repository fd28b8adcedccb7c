package org.consort.host.osgi;

import java.nio.file.Path;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.host.runtime.JvmEnvironment;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The container's node, from the configuration {@code org.consort.node}. */
@Component(
        service = NodeComponent.class,
        immediate = true,
        configurationPid = ConsortMetaType.NODE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeComponent {

    private static final List<String> KNOWN = List.of("name", "properties", "data");

    private final ConsortNode node;
    private final ServiceModuleRegistry modules = new ServiceModuleRegistry();
    private final BundleContext bundles;
    private final FrameworkListener whenStarted = this::frameworkChanged;
    private final BundleClients clients = new BundleClients(this::isStopping);
    private Optional<ServiceRegistration<?>> service = Optional.empty();

    /**
     * Opens the node.
     *
     * @throws IllegalArgumentException for an unknown key, or a missing or wrong name or data directory
     */
    @Activate
    public NodeComponent(BundleContext bundles, Map<String, Object> configuration) {
        this.bundles = bundles;
        Configuration given = new Configuration("org.consort.node", configuration).allow(KNOWN);
        NodeSettings settings =
                new NodeSettings(given.required("name"), properties(given.list("properties")), Map.of());
        JvmEnvironment environment =
                new JvmEnvironment(settings.name(), dataDirectory(given.text("data", ""), bundles::getProperty), true);
        this.node = ConsortNode.open(settings, modules, environment);
        bundles.addFrameworkListener(whenStarted);
    }

    /** The setting {@code data}, else the framework property {@code consort.data}, else a directory in the home of our own container. */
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

    private static Map<String, String> properties(List<String> pairs) {
        Map<String, String> map = new LinkedHashMap<>();
        for (String pair : pairs) {
            int at = pair.indexOf('=');
            if (at < 1) {
                throw new IllegalArgumentException(
                        "org.consort.node: 'properties' has '" + pair + "'; write key=value");
            }
            map.put(pair.substring(0, at).trim(), pair.substring(at + 1).trim());
        }
        return map;
    }

    private void frameworkChanged(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.STARTED) {
            modules.notifyListeners();
        }
    }

    /** True once the container has started all its bundles: before that, a missing model may just not have been started yet. */
    boolean isStarted() {
        return bundles.getBundle(0).getState() == org.osgi.framework.Bundle.ACTIVE;
    }

    /** True if the whole container is stopping: then no module comes back. */
    boolean isStopping() {
        return bundles.getBundle(0).getState() == org.osgi.framework.Bundle.STOPPING;
    }

    /** See {@link ConsortNode#validate}. */
    void validate(GroupSettings settings) {
        node.validate(settings);
    }

    ServiceModuleRegistry modules() {
        return modules;
    }

    /** Adds a transport. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addTransport(Transport transport, Map<String, Object> properties) {
        Object name = properties.get("consort.transport.name");
        modules.add(name == null ? transport.type() : String.valueOf(name), transport);
    }

    /** Removes a transport: returns when no group uses it any more. */
    public void removeTransport(Transport transport) {
        modules.remove(transport);
    }

    /** Adds a protocol. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addProtocol(ProtocolFactory protocol) {
        modules.add(protocol);
    }

    /** Removes a protocol: returns when no group uses it any more. */
    public void removeProtocol(ProtocolFactory protocol) {
        modules.remove(protocol);
    }

    /** Adds a model. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addAbstraction(ModelFactory abstraction) {
        modules.add(abstraction);
    }

    /** Removes a model: returns when no group uses it any more. */
    public void removeAbstraction(ModelFactory abstraction) {
        modules.remove(abstraction);
    }

    Group join(GroupSettings settings) {
        return node.join(settings);
    }

    BundleClients clients() {
        return clients;
    }

    /** Registers the {@link Node}, now that it has its modules. */
    @Activate
    public void register() {
        service = Optional.of(bundles.registerService(
                Node.class.getName(),
                clients.service(facade -> new NodeService(node, facade)),
                new Hashtable<>(Map.of("name", node.name()))));
    }

    /** Leaves all groups. */
    @Deactivate
    public void close() {
        node.groups().forEach(clients::leaving);
        service.ifPresent(ServiceRegistration::unregister);
        bundles.removeFrameworkListener(whenStarted);
        node.close();
    }
}
