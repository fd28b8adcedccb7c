package org.consort.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Health;
import org.consort.commands.Extensions;
import org.consort.spi.transport.Transport;

/**
 * The parts of this node that are monitored. Thread-safe.
 *
 * @param groups the open groups
 * @param transports the transports, with their names
 * @param denials the counters of HTTP requests that were denied access
 * @param extensions returns the current extensions, with their health checks and gauges
 * @param health returns the problems of the node
 */
record MonitoredNode(
        List<Group> groups,
        Map<Transport, String> transports,
        List<LongSupplier> denials,
        Supplier<Extensions> extensions,
        Supplier<Health> health) {

    MonitoredNode(Supplier<Extensions> extensions, Supplier<Health> health) {
        this(new CopyOnWriteArrayList<>(), new ConcurrentHashMap<>(), new CopyOnWriteArrayList<>(), extensions, health);
    }
}
