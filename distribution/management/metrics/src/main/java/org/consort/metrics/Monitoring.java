package org.consort.metrics;

import jakarta.servlet.Servlet;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.felix.hc.api.HealthCheck;
import org.consort.commands.NodeServices;
import org.consort.internal.osgi.OpenGroup;
import org.consort.spi.transport.Transport;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Registers pages for metrics and health with the server of the HTTP Whiteboard, and health checks with the executor of
 * Felix Health Checks.
 */
@Component(service = Monitoring.class, immediate = true)
public final class Monitoring {

    private static final String PATTERN = "osgi.http.whiteboard.servlet.pattern";

    private final MonitoredNode node;
    private final Watchdog watchdog = new Watchdog();
    private final BundleContext bundles;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    /** Called by Declarative Services. */
    @Activate
    public Monitoring(BundleContext bundles, @Reference NodeServices services) {
        this.node = new MonitoredNode(services::extensions, services.health()::recent);
        this.bundles = bundles;
    }

    /** Starts to monitor a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(OpenGroup open) {
        node.groups().add(open.group());
    }

    /** Stops monitoring a group. */
    public void removeGroup(OpenGroup open) {
        node.groups().remove(open.group());
    }

    /** Starts to monitor a transport. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addTransport(Transport transport, Map<String, Object> properties) {
        String name = String.valueOf(properties.getOrDefault("consort.transport.name", transport.type()));
        node.transports().put(transport, name);
    }

    /** Stops monitoring a transport. */
    public void removeTransport(Transport transport) {
        node.transports().remove(transport);
    }

    /** Adds the HTTP server's count of requests that were denied access. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(consort.counter=http.denied)")
    public void addDenials(LongSupplier count) {
        node.denials().add(count);
    }

    /** Removes a counter of requests that were denied access. */
    public void removeDenials(LongSupplier count) {
        node.denials().remove(count);
    }

    /** Registers the servlets for {@code /metrics} and {@code /health}, and a health check service for each probe. */
    @Activate
    public void open() {
        register(Servlet.class, new MetricsPage(node, watchdog), Map.of(PATTERN, "/metrics"));
        register(Servlet.class, new HealthPage(node.health()), Map.of(PATTERN, "/health/*"));
        for (Probe probe : Probe.values()) {
            Map<String, Object> names =
                    Map.of(HealthCheck.NAME, "Consort " + probe.label(), HealthCheck.TAGS, probe.label());
            register(HealthCheck.class, new NodeCheck(probe, node.health()), names);
        }
    }

    private <S> void register(Class<S> type, S service, Map<String, Object> properties) {
        registrations.add(bundles.registerService(type, service, new Hashtable<>(properties)));
    }

    /** Unregisters the servlets and the health check services, and closes the watchdog. */
    @Deactivate
    public void close() {
        registrations.forEach(ServiceRegistration::unregister);
        watchdog.close();
    }
}
