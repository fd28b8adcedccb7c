package org.consort.http;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.consort.commands.NodeServices;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ManagedConfiguration;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.ReplaceableServer;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ManagedService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;

/**
 * Runs a {@link Server} for the configuration {@code org.consort.http}. If an edit can't be used, the previous settings
 * stay in effect, because a platform restarts a node whose probes get no answer. Thread-safe.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = ServerComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ServerComponent {

    static final String PID = "org.consort.http";

    private static final Logger LOG = PlainTextLogger.of(ServerComponent.class);

    private final Function<HttpSettings, Server> servers;
    private final BundleContext bundles;
    private final ReplaceableServer port = new ReplaceableServer();
    private final ManagedConfiguration configuration;

    /** Guards the fields below. */
    private final Lock lock = new ReentrantLock();

    private final List<OpenGroup> groups = new ArrayList<>();
    private Optional<Server> server = Optional.empty();

    /** Creates the component, without opening the server. */
    @Activate
    public ServerComponent(
            BundleContext bundles,
            @Reference NodeServices node,
            @Reference ConfigurationAdmin configurations,
            @Reference(target = "(service.pid=org.apache.felix.http)") ManagedService felix,
            Map<String, Object> properties) {
        this.bundles = bundles;
        this.servers = each -> new Server(bundles, node, configurations, felix, each);
        this.configuration =
                new ManagedConfiguration(bundles, properties, this::apply, ManagedConfiguration.logTo(LOG));
    }

    /** Lets the server offer a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(OpenGroup open) {
        lock.lock();
        try {
            groups.add(open);
            server.ifPresent(running -> running.addGroup(open));
        } finally {
            lock.unlock();
        }
    }

    /** Removes a group from the server. */
    public void removeGroup(OpenGroup open) {
        lock.lock();
        try {
            groups.remove(open);
            server.ifPresent(running -> running.removeGroup(open));
        } finally {
            lock.unlock();
        }
    }

    /** Opens the server, or reports why it can't. */
    @Activate
    public void open() {
        configuration.apply();
    }

    /** Restarts the server with new settings, or reports why they are not used. */
    @Modified
    public void update(Map<String, Object> properties) {
        configuration.update(properties);
    }

    /** Closes the server. */
    @Deactivate
    public void close() throws IOException {
        configuration.close();
        port.close();
    }

    private Optional<String> apply(Map<String, String> given) {
        HttpSettings settings = HttpSettings.of(Map.copyOf(given));
        // A file of tokens that can't be used must not cost the running server its port.
        Server.tokens(settings, bundles);
        port.apply(new ReplaceableServer.Version(settings, settings.socketAddress(), () -> start(settings)));
        return Optional.empty();
    }

    private Closeable start(HttpSettings settings) throws IOException {
        Server next = servers.apply(settings);
        Closeable closing = () -> {
            offerGroupsTo(Optional.empty());
            next.close();
        };
        try {
            offerGroupsTo(Optional.of(next));
            next.open();
            return closing;
        } catch (IOException | RuntimeException | Error e) {
            withdrawGroups();
            throw e;
        }
    }

    private void offerGroupsTo(Optional<Server> next) {
        lock.lock();
        try {
            server = next;
            next.ifPresent(added -> groups.forEach(added::addGroup));
        } finally {
            lock.unlock();
        }
    }

    private void withdrawGroups() {
        lock.lock();
        try {
            server.ifPresent(failed -> groups.forEach(failed::removeGroup));
            server = Optional.empty();
        } finally {
            lock.unlock();
        }
    }
}
