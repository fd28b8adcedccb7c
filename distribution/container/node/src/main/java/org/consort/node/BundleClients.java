package org.consort.node;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.host.ConsortNode;
import org.consort.internal.osgi.ExtenderFactory;
import org.consort.spi.Blocking;
import org.consort.spi.ThreadRole;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/**
 * Gives each bundle its own {@link GroupClient}s, and closes them when the bundle has released all services of the
 * node. The framework releases a bundle's services when the bundle stops, or fails to start. Thread-safe.
 */
final class BundleClients {

    /**
     * The manifest header with which a bundle opts out of having its own clients. With the value {@code node}, the
     * bundle's locks and other resources belong to the node, because the bundle holds them on behalf of others. For
     * example, the locks of HTTP clients must survive a restart of the HTTP server.
     */
    private static final String HEADER = "Consort-Holds";

    private final Map<Bundle, User> users = new HashMap<>();
    private final BooleanSupplier isStopping;

    BundleClients(BooleanSupplier isStopping) {
        this.isStopping = isStopping;
    }

    /**
     * Returns a service factory that creates one service object per bundle. {@code create} builds the object from a
     * function that maps a group to that bundle's facade of the group.
     */
    ServiceFactory<Object> service(Function<UnaryOperator<Group>, Object> create) {
        return new ServiceFactory<>() {
            @Override
            public Object getService(Bundle bundle, ServiceRegistration<Object> registration) {
                return create.apply(
                        "node".equals(bundle.getHeaders("").get(HEADER))
                                ? UnaryOperator.identity()
                                : acquire(bundle)::facade);
            }

            @Override
            public void ungetService(Bundle bundle, ServiceRegistration<Object> registration, Object service) {
                close(release(bundle));
            }
        };
    }

    /** Returns the service factory for a model's API, whose package the host does not import. */
    ServiceFactory<Object> model(Group group, Class<?> type) {
        return new ExtenderFactory(service(facade -> facade.apply(group).get(type)));
    }

    /**
     * Forgets all bundles' clients of a group that the node is about to leave. Leaving releases the resources of all
     * bundles together, within one grace period.
     */
    synchronized void leaving(Group group) {
        users.values().forEach(user -> user.clients.remove(group));
    }

    private synchronized User acquire(Bundle bundle) {
        User user = users.computeIfAbsent(bundle, User::new);
        user.services++;
        return user;
    }

    private synchronized Map<Group, GroupClient> release(Bundle bundle) {
        User user = users.get(bundle);
        if (user == null || --user.services > 0) {
            return Map.of();
        }
        users.remove(bundle);
        return Map.copyOf(user.clients);
    }

    /**
     * Closes the clients and, if this thread may block, waits until they are closed, so that the bundle's next version
     * can register the same receivers and handlers.
     */
    private void close(Map<Group, GroupClient> clients) {
        Map<Group, CompletableFuture<Void>> closed = new HashMap<>();
        clients.forEach((group, client) -> closed.put(group, client.close()));
        if (!isStopping.getAsBoolean() && !ThreadRole.CALLBACK.isCurrent() && !ThreadRole.EVENT_LOOP.isCurrent()) {
            closed.forEach(
                    (group, future) -> Blocking.awaitUninterruptibly(future, ConsortNode.leaveLimitNanos(group)));
        }
    }

    private final class User {
        private final String name;
        private final Map<Group, GroupClient> clients = new HashMap<>();
        private int services;

        User(Bundle bundle) {
            this.name = "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion();
        }

        Group facade(Group group) {
            synchronized (BundleClients.this) {
                if (services == 0) {
                    throw new IllegalStateException(name + " has stopped, or has released the node's service");
                }
                clients.keySet().removeIf(each -> each.state() == Group.State.LEFT);
                return clients.computeIfAbsent(group, same -> new GroupClient(group, name))
                        .group();
            }
        }
    }
}
