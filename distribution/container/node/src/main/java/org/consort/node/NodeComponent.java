package org.consort.node;

import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The container's node. It starts when {@link NodeConfiguration} has accepted its settings. */
@Component(service = NodeComponent.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class NodeComponent {

    private static final String SUSPENDED = "consort.suspended.groups";

    /** The groups whose configurations were just deleted, by name. Whoever removes one takes it over. */
    final Map<String, ConfiguredGroup> orphans = new ConcurrentHashMap<>();

    /** The group that each existing configuration names. A file may be copied first, and deleted then. */
    final Map<ConfiguredGroup, String> claims = new ConcurrentHashMap<>();

    /** See {@link JvmEnvironment#suspendedGroups}. */
    final Map<String, List<?>> suspendedGroups;

    final Path data;
    private final ConsortNode node;
    private final ServiceModuleRegistry modules = new ServiceModuleRegistry();
    private final BundleContext bundles;
    private final FrameworkListener whenStarted = this::frameworkChanged;
    private final BundleClients clients = new BundleClients(this::isStopping);
    private Optional<ServiceRegistration<?>> service = Optional.empty();

    /** Opens the node. */
    @Activate
    public NodeComponent(BundleContext bundles, @Reference NodeConfiguration.Accepted configuration) {
        this.bundles = bundles;
        this.data = configuration.data;
        this.suspendedGroups = suspendedGroups(bundles);
        NodeSettings settings = configuration.settings;
        JvmEnvironment environment = new JvmEnvironment(settings.name(), configuration.data, suspendedGroups);
        this.node = ConsortNode.open(settings, modules, environment);
        configuration.isNodeNeeded = () -> node.groups().stream().anyMatch(NodeComponent::holdsState);
        bundles.addFrameworkListener(whenStarted);
    }

    /** The map is a service of the framework's own bundle, which no refresh stops. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Map<String, List<?>> suspendedGroups(BundleContext bundles) {
        BundleContext framework = bundles.getBundle(0).getBundleContext();
        try {
            ServiceReference<ConcurrentMap> service =
                    framework.getServiceReferences(ConcurrentMap.class, "(" + SUSPENDED + "=true)").stream()
                            .findFirst()
                            .orElseGet(() -> framework
                                    .registerService(
                                            ConcurrentMap.class,
                                            new ConcurrentHashMap<>(),
                                            new Hashtable<>(Map.of(SUSPENDED, true)))
                                    .getReference());
            return framework.getService(service);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    static String groupName(Map<String, Object> properties) {
        return String.valueOf(properties.get("name")).trim();
    }

    static boolean holdsState(Group group) {
        return ConsortNode.hasLastCopy(group)
                || ConfiguredGroup.isIn(group) && group.view().size() > 1;
    }

    private void frameworkChanged(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.STARTED) {
            modules.notifyListeners();
        }
    }

    /**
     * True once the container has started all its bundles: before that, a missing model may just not have been started
     * yet.
     */
    boolean isStarted() {
        return bundles.getBundle(0).getState() == org.osgi.framework.Bundle.ACTIVE;
    }

    /** True if the whole container is stopping: then no module comes back. */
    boolean isStopping() {
        return bundles.getBundle(0).getState() == org.osgi.framework.Bundle.STOPPING;
    }

    /** See {@link ConsortNode#validate}. */
    void validate(GroupSettings settings, Group group) {
        node.validate(settings, group);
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
        return node.joinWithAnyProtocol(settings);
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

    /** Leaves all groups. Their state is kept, unless the whole container stops. */
    @Deactivate
    public void close() {
        orphans.keySet()
                .forEach(name -> Optional.ofNullable(orphans.remove(name)).ifPresent(ConfiguredGroup::close));
        node.groups().forEach(clients::leaving);
        service.ifPresent(ServiceRegistration::unregister);
        bundles.removeFrameworkListener(whenStarted);
        if (isStopping()) {
            node.close();
        } else {
            node.suspend();
        }
    }
}
