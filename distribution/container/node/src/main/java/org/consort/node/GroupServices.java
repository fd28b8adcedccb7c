package org.consort.node;

import java.util.HashMap;
import java.util.Hashtable;
import java.util.Map;
import java.util.Set;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.host.ConsortNode;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/**
 * The services of a joined group: the {@link Group}, with its stack as properties, and the API of each of its models.
 * Components are activated on the calling thread and may wait for the group, so none of the group's threads may call
 * this. Thread-safe.
 */
final class GroupServices {

    private static final String GROUP = "consort.group";

    final Group group;
    private final boolean mayBeExposed;
    private final BundleContext bundles;
    private final BundleClients clients;
    private final Map<Class<?>, ServiceRegistration<?>> services = new HashMap<>();
    private Map<String, String> published = Map.of();
    private boolean closed;

    GroupServices(Group group, GroupSettings settings, BundleContext bundles, BundleClients clients) {
        this.group = group;
        this.mayBeExposed = "true".equals(settings.settings().get("security.unprotected"));
        this.bundles = bundles;
        this.clients = clients;
    }

    /** Registers, updates and unregisters services, so that they match the group. */
    synchronized void update() {
        if (closed) {
            return;
        }
        Map<String, String> properties = properties();
        ServiceRegistration<?> own = services.get(Group.class);
        if (own == null) {
            register(Group.class, clients.service(facade -> facade.apply(group)), properties);
        } else if (!properties.equals(published)) {
            own.setProperties(new Hashtable<>(properties));
        }
        published = properties;
        Set<Class<?>> models = group.state() == Group.State.LEFT
                ? Set.of()
                : ConsortNode.models(group).keySet();
        models.stream()
                .filter(type -> !services.containsKey(type))
                .forEach(type -> register(type, clients.model(group, type), Map.of(GROUP, group.name())));
        retainModels(models);
    }

    private Map<String, String> properties() {
        ProtocolStack stack = group.stack();
        Map<String, String> all = new HashMap<>(Map.of(GROUP, group.name(), "consort.stack", stack.toString()));
        all.put("consort.protocol", stack.protocol());
        all.put("consort.transport.name", stack.transport());
        SecurityStatus security = group.security();
        all.put("consort.security", security.level().toString());
        if (security.minimum() == SecurityLevel.NONE && !mayBeExposed) {
            // The transport then refuses a configuration that other machines could reach.
            all.put("consort.transport.unexposed", stack.transport());
        }
        return all;
    }

    private void register(Class<?> type, Object service, Map<String, String> properties) {
        services.put(type, bundles.registerService(type.getName(), service, new Hashtable<>(properties)));
    }

    private void retainModels(Set<Class<?>> models) {
        Map.copyOf(services).forEach((type, service) -> {
            if (type != Group.class && !models.contains(type)) {
                services.remove(type);
                service.unregister();
            }
        });
    }

    /** Unregisters them all, because the node is about to leave the group. */
    synchronized void close() {
        closed = true;
        clients.leaving(group);
        retainModels(Set.of());
        services.values().forEach(ServiceRegistration::unregister);
    }
}
