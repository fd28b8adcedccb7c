package org.consort.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.consort.Health;
import org.consort.commands.NodeServices;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ConfigurationVersion;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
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

    private final BundleContext bundles;
    private final Function<HttpSettings, Server> servers;
    private volatile List<Health.Problem> problems = List.of();

    /** Guards the fields below. */
    private final Lock lock = new ReentrantLock();

    private final List<OpenGroup> groups = new ArrayList<>();
    private HttpSettings settings;
    private volatile Optional<Server> server = Optional.empty();
    private Optional<ServiceRegistration<ProblemSource>> source = Optional.empty();

    /**
     * Reads the configuration.
     *
     * @throws IllegalArgumentException for an unknown or invalid setting, or if other machines could use the groups
     *     without credentials
     */
    @Activate
    public ServerComponent(
            BundleContext bundles,
            @Reference NodeServices node,
            @Reference ConfigurationAdmin configurations,
            @Reference(target = "(service.pid=org.apache.felix.http)") ManagedService felix,
            Map<String, Object> configuration) {
        this.bundles = bundles;
        this.servers = each -> new Server(bundles, node, configurations, felix, each);
        this.settings = read(bundles, configuration);
    }

    private static HttpSettings read(BundleContext bundles, Map<String, Object> configuration) {
        return HttpSettings.of(Map.copyOf(ConfigurationVersion.checkedSettings(bundles, configuration)));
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

    /**
     * Opens the server.
     *
     * @throws IllegalStateException if it can't listen at its address
     */
    @Activate
    public void open() throws IOException {
        start(servers.apply(settings));
        source = Optional.of(bundles.registerService(ProblemSource.class, () -> problems, new Hashtable<>()));
    }

    /** Restarts the server with new settings, or reports why they are not used. */
    @Modified
    public void update(Map<String, Object> configuration) throws IOException {
        try {
            HttpSettings next = read(bundles, configuration);
            // An edit that only takes back a mistake needs no restart.
            if (problems.isEmpty() || server.isEmpty() || !next.equals(settings)) {
                stop();
                start(servers.apply(next));
            }
            settings = next;
            problems = List.of();
        } catch (IOException | RuntimeException e) {
            String text = PID + ": the edit is not used, and the server keeps its previous settings until the file is"
                    + " saved again: " + String.valueOf(e.getMessage()).replace(PID + ": ", "");
            LOG.error("CONSORT-H701 {}", text);
            problems = List.of(ProblemCode.CONFIGURATION_REJECTED.of(PID, text));
            if (server.isEmpty()) {
                start(servers.apply(settings));
            }
        }
    }

    /** Closes the server. */
    @Deactivate
    public void close() throws IOException {
        source.ifPresent(ServiceRegistration::unregister);
        stop();
    }

    private void start(Server next) throws IOException {
        replace(Optional.of(next));
        try {
            next.open();
        } catch (IOException | RuntimeException e) {
            replace(Optional.empty()).ifPresent(failed -> List.copyOf(groups).forEach(failed::removeGroup));
            throw e;
        }
    }

    private void stop() throws IOException {
        Optional<Server> old = replace(Optional.empty());
        if (old.isPresent()) {
            old.get().close();
        }
    }

    private Optional<Server> replace(Optional<Server> next) {
        lock.lock();
        try {
            Optional<Server> old = server;
            server = next;
            next.ifPresent(added -> groups.forEach(added::addGroup));
            return old;
        } finally {
            lock.unlock();
        }
    }
}
