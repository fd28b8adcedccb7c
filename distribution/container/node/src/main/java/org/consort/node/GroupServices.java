package org.consort.node;

import java.util.HashMap;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.host.ConsortNode;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.StaleWiring;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/**
 * The OSGi services of a group. {@link OpenGroup} is for Consort's own components. For applications, the API of each
 * model is registered first, followed by the {@link Group}, whose service properties describe its stack.
 *
 * <p>The services for applications are registered only after the node has joined. A component is activated on the
 * thread that starts its bundle or delivers its configuration. If it could wait for the join on that thread, it would
 * block the delivery of a corrected configuration that the join may need.
 *
 * <p>Thread-safe, but must not be called on any of the group's threads.
 */
final class GroupServices {

    private static final String GROUP = "consort.group";

    final Group group;
    private final boolean mayBeExposed;
    private final BundleContext bundles;
    private final BundleClients clients;
    private final ServicePublisher publisher;
    private final Map<Class<?>, ServicePublisher.Service> models = new HashMap<>();
    private Optional<ServicePublisher.Service> groupService = Optional.empty();
    private Optional<ServiceRegistration<?>> open = Optional.empty();
    private Map<String, String> published = Map.of();
    private boolean closed;

    GroupServices(Group group, GroupSettings settings, BundleContext bundles, NodeComponent node) {
        this.group = group;
        this.mayBeExposed = "true".equalsIgnoreCase(settings.settings().get("security.unprotected"));
        this.bundles = bundles;
        this.clients = node.clients();
        this.publisher = node.publisher;
        ConsortNode.setCondition(group, Kind.MODEL_STARTING, "the group's services are being registered");
    }

    /**
     * Registers, updates and unregisters services, so that they match the group. Never runs application code on the
     * calling thread.
     */
    synchronized void update() {
        if (closed) {
            return;
        }
        Map<String, String> properties = properties();
        if (open.isEmpty()) {
            open = Optional.of(bundles.registerService(
                    OpenGroup.class.getName(),
                    clients.service(facade -> new OpenGroup(facade.apply(group).nonBlocking())),
                    new Hashtable<>(properties)));
        } else if (!properties.equals(published)) {
            open.get().setProperties(new Hashtable<>(properties));
        }
        published = properties;
        if (groupService.isPresent()) {
            updateModels();
            groupService.get().setProperties(properties);
        } else if (ConfiguredGroup.isIn(group)) {
            updateModels();
            groupService = Optional.of(
                    publisher.register(Group.class, clients.service(facade -> facade.apply(group)), properties));
            publisher.settled().thenRun(() -> ConsortNode.setCondition(group, Kind.MODEL_STARTING, ""));
        }
        ConsortNode.setCondition(group, Kind.SLOW_CALLBACKS, publisher.blocked().orElse(""));
        ConsortNode.setCondition(
                group, Kind.REFRESH_NEEDED, StaleWiring.find(bundles).orElse(""));
    }

    private void updateModels() {
        Set<Class<?>> types = group.state() == Group.State.LEFT
                ? Set.of()
                : ConsortNode.models(group).keySet();
        for (Class<?> type : types) {
            models.computeIfAbsent(
                    type, same -> publisher.register(type, clients.model(group, type), Map.of(GROUP, group.name())));
        }
        Map.copyOf(models).forEach((type, service) -> {
            if (!types.contains(type)) {
                models.remove(type);
                service.unregister();
            }
        });
    }

    private Map<String, String> properties() {
        ProtocolStack stack = group.stack();
        Map<String, String> all = new HashMap<>(Map.of(GROUP, group.name(), "consort.stack", stack.toString()));
        all.put("consort.protocol", stack.protocol());
        all.put("consort.transport.name", stack.transport());
        SecurityStatus security = group.admin().security();
        all.put("consort.security", security.level().toString());
        if (security.minimum() == SecurityLevel.NONE && !mayBeExposed) {
            // With this property, the transport refuses any configuration that would make the unprotected group
            // reachable from other machines.
            all.put("consort.transport.unexposed", stack.transport());
        }
        return all;
    }

    /**
     * Unregisters all services, because the node is about to leave the group. Components have {@code leave.grace.ms} to
     * deactivate. If a component is still waiting for the group after that, leaving the group ends its wait.
     */
    synchronized void close() {
        closed = true;
        clients.leaving(group);
        publisher.unregister(
                Stream.concat(models.values().stream(), groupService.stream()).toList(),
                ConsortNode.runtime(group).leaveGrace().toNanos());
        open.ifPresent(ServiceRegistration::unregister);
    }
}
