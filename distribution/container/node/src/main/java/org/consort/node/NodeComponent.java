package org.consort.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.Claim;
import org.consort.internal.osgi.ProblemSource;
import org.consort.internal.osgi.RejectedModules;
import org.consort.internal.osgi.StaleWiring;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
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
import org.slf4j.Logger;

/** The container's node. It starts when {@link NodeConfiguration} has accepted its settings. */
@Component(service = NodeComponent.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class NodeComponent {

    private static final Logger LOG = PlainTextLogger.of(NodeComponent.class);
    private static final String SUSPENDED = "consort.suspended.groups";

    /** How long the components that use the {@link Node} may take to deactivate. */
    private static final long UNREGISTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The groups whose configurations were just deleted, by name. The thread that removes a group from this map becomes
     * responsible for it.
     */
    final Map<String, ConfiguredGroup> orphans = new ConcurrentHashMap<>();

    /**
     * The name of the group that each existing configuration specifies. Two configurations may name the same group,
     * because a file may be copied before the original is deleted.
     */
    final Map<ConfiguredGroup, String> claims = new ConcurrentHashMap<>();

    final Path data;
    final ServicePublisher publisher;
    private final ConsortNode node;
    private final ServiceModuleRegistry modules = new ServiceModuleRegistry();
    private final BundleContext bundles;
    private final FrameworkListener whenStarted = this::frameworkChanged;
    private final BundleClients clients = new BundleClients(this::isStopping);
    private final BundleListener whenRewired = this::bundleChanged;
    private final StopWatchdog stopWatchdog;
    private final ServiceRegistration<?> moduleProblems;
    private final AtomicBoolean needsRefresh = new AtomicBoolean();
    private Optional<ServicePublisher.Service> service = Optional.empty();

    /** Opens the node. */
    @Activate
    public NodeComponent(BundleContext bundles, @Reference NodeConfiguration.Accepted configuration) {
        this.bundles = bundles;
        this.data = configuration.data;
        NodeSettings settings = configuration.settings;
        JvmEnvironment environment = new JvmEnvironment(settings.name(), configuration.data, suspendedGroups(bundles));
        this.node = ConsortNode.open(settings, modules, environment);
        configuration.isNodeNeeded = () -> node.groups().stream().anyMatch(NodeComponent::holdsState);
        this.publisher = new ServicePublisher(bundles, modules::notifyListeners);
        this.stopWatchdog = new StopWatchdog(bundles, node::groups);
        this.moduleProblems = bundles.registerService(
                new String[] {ProblemSource.class.getName(), RejectedModules.class.getName()},
                new ModuleProblems(node, modules, claims.values()),
                null);
        bundles.addFrameworkListener(whenStarted);
        bundles.addBundleListener(whenRewired);
        bundles.addBundleListener(stopWatchdog);
    }

    /**
     * Returns the map of suspended groups. The map is registered as a service of the system bundle, so that it survives
     * any refresh of other bundles.
     */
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
        } else if (event.getType() == FrameworkEvent.PACKAGES_REFRESHED) {
            checkWiring();
        }
    }

    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.UPDATED || event.getType() == BundleEvent.UNINSTALLED) {
            checkWiring();
        }
    }

    private void checkWiring() {
        Optional<String> stale = StaleWiring.find(bundles);
        boolean wasStale = needsRefresh.getAndSet(stale.isPresent());
        if (stale.isPresent() && !wasStale) {
            LOG.warn("CONSORT-H725 {}", stale.get());
        }
        if (stale.isPresent() || wasStale) {
            modules.notifyListeners();
        }
    }

    /**
     * Returns true once the container has started all its bundles. Before that, a missing model may just not have been
     * started yet.
     */
    boolean isStarted() {
        return bundles.getBundle(0).getState() == org.osgi.framework.Bundle.ACTIVE;
    }

    /** Returns true if the whole container is stopping, in which case a removed module will not come back. */
    boolean isStopping() {
        return bundles.getBundle(0).getState() == org.osgi.framework.Bundle.STOPPING;
    }

    /** Validates new settings for a running group; see {@link ConsortNode#validate}. */
    void validate(GroupSettings settings, Group group) {
        node.validate(settings, group);
    }

    ServiceModuleRegistry modules() {
        return modules;
    }

    /** Adds a transport service to the modules that this node's groups can use. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addTransport(Transport transport, ServiceReference<Transport> service) {
        modules.add(transport, service);
    }

    /** Removes a transport: returns when no group uses it any more. */
    public void removeTransport(ServiceReference<Transport> service) {
        modules.remove(service);
    }

    /** Adds a protocol factory to the modules that this node's groups can use. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addProtocol(ProtocolFactory protocol, ServiceReference<ProtocolFactory> service) {
        modules.add(protocol, service);
    }

    /** Removes a protocol: returns when no group uses it any more. */
    public void removeProtocol(ServiceReference<ProtocolFactory> service) {
        modules.remove(service);
    }

    /** Adds a model factory to the modules that this node's groups can use. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public void addAbstraction(ModelFactory abstraction, ServiceReference<ModelFactory> service) {
        modules.add(abstraction, service);
    }

    /** Removes a model: returns when no group uses it any more. */
    public void removeAbstraction(ServiceReference<ModelFactory> service) {
        modules.remove(service);
    }

    /** Lets the bundles of the transports that a group has rejected hand their ports to a lower version. */
    void rejectTransports(String group) {
        node.rejectedModules(group).forEach(each -> Claim.reject(bundles, each.module(), each.why()));
    }

    /** See {@link ConsortNode#joinWithAnyProtocol}. */
    Group join(GroupSettings settings, boolean isProtocolNamed) {
        return node.joinWithAnyProtocol(settings, isProtocolNamed);
    }

    /** Leaves a group, and keeps its state for the next join: on disk, and in memory unless the container stops. */
    void keep(Group group) {
        if (isStopping()) {
            GroupDeparture.stop(group, bundles);
        } else {
            GroupDeparture.suspend(group);
        }
    }

    /** See {@link ConsortNode#hasKeptState}. */
    boolean hasKeptState(String group) {
        return node.hasKeptState(group);
    }

    /** See {@link ConsortNode#dropKeptState}. */
    void dropKeptState(String group) {
        try {
            node.dropKeptState(group);
        } catch (IOException e) {
            LOG.warn("CONSORT-H122 the saved state of group {} is no longer needed, but can't be deleted", group, e);
        }
    }

    BundleClients clients() {
        return clients;
    }

    /** Registers the {@link Node} service, after the node's modules have been bound. */
    @Activate
    public void register() {
        service = Optional.of(publisher.register(
                Node.class, clients.service(facade -> new NodeService(node, facade)), Map.of("name", node.name())));
        checkWiring();
    }

    /** Leaves all groups. Their state is kept. */
    @Deactivate
    public void close() {
        orphans.keySet()
                .forEach(name -> Optional.ofNullable(orphans.remove(name)).ifPresent(ConfiguredGroup::close));
        node.groups().forEach(clients::leaving);
        publisher.unregister(service.stream().toList(), UNREGISTER_NANOS);
        moduleProblems.unregister();
        stopWatchdog.close();
        bundles.removeBundleListener(stopWatchdog);
        bundles.removeBundleListener(whenRewired);
        bundles.removeFrameworkListener(whenStarted);
        if (isStopping()) {
            closeNode();
        } else {
            node.suspend();
        }
    }

    private void closeNode() {
        try {
            node.close();
        } catch (UncheckedIOException e) {
            // The host has logged the failure, and the launcher has been told.
            LOG.debug("a state is not saved", e);
        }
    }
}
