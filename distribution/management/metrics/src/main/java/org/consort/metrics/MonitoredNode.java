package org.consort.metrics;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.commands.Extensions;
import org.consort.spi.transport.Transport;

/**
 * The parts of this node that are monitored. Thread-safe.
 *
 * @param groups the open groups
 * @param transports the transports, with their names
 * @param denials the counters of HTTP requests that were denied access
 * @param extensions returns the current extensions, with their health checks and gauges
 * @param configured returns the names of the groups that should be open
 * @param timeoutMillis how long a group's thread may be inactive before it counts as stuck
 */
record MonitoredNode(
        List<Group> groups,
        Map<Transport, String> transports,
        List<LongSupplier> denials,
        Supplier<Extensions> extensions,
        Supplier<Set<String>> configured,
        long timeoutMillis) {

    /**
     * The default time after which a group's thread counts as stuck. It is far longer than the suspicion timeout of
     * other members, and longer than the time for which a transport's bundle may be missing.
     */
    private static final long TIMEOUT_MILLIS = 30_000;

    MonitoredNode(Supplier<Extensions> extensions, Supplier<Set<String>> configured) {
        this(
                new CopyOnWriteArrayList<>(),
                new ConcurrentHashMap<>(),
                new CopyOnWriteArrayList<>(),
                extensions,
                configured,
                TIMEOUT_MILLIS);
    }
}
