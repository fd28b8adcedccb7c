package org.consort.metrics;

import io.prometheus.metrics.expositionformats.ExpositionFormats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.consort.commands.NodeServices;
import org.consort.internal.osgi.OpenGroup;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;

/** A group with a single member, in this JVM, and its monitoring. */
final class SingleMemberGroup implements AutoCloseable {

    final NodeServices services = new NodeServices();
    final MonitoredNode watched = new MonitoredNode(
            new CopyOnWriteArrayList<>(),
            new ConcurrentHashMap<>(),
            List.of(() -> 7),
            services::extensions,
            () -> services.health().now(Duration.ofMinutes(1)));
    final Watchdog watchdog = new Watchdog();
    final Group group;
    private final org.consort.Node node;
    private final Transport idle = open();

    SingleMemberGroup() throws Exception {
        node = org.consort.Node.start(NodeSettings.named("a").with("tcp", "port", "0"));
        group = node.join(GroupSettings.named("orders").protocol("quorum").with("bootstrap.delay.ms", "0"));
        group.joined().get(60, TimeUnit.SECONDS);
        watched.groups().add(group);
        services.addGroup(new OpenGroup(group));
        watched.transports().put(idle, "idle");
    }

    /** Opens a transport that no group uses. */
    private static Transport open() {
        Settings anyPort = new Settings("transport idle", Map.of("port", "0"));
        return ServiceLoader.load(TransportFactory.class).iterator().next().open(anyPort);
    }

    /** Returns what Prometheus would scrape. */
    PrometheusText scrape() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        ExpositionFormats.init()
                .findWriter("text/plain")
                .write(text, PrometheusMetrics.read(watched, watched.health().get()));
        return PrometheusText.read(text.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        node.close();
        idle.close();
        watchdog.close();
    }
}
