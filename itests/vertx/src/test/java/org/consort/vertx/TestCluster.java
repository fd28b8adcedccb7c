package org.consort.vertx;

import io.vertx.core.spi.cluster.ClusterManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The settings of one test's nodes. Each has its own port, and the earlier nodes as its seeds. */
final class TestCluster {

    /** The tests run in their own network namespace, so these ports are free. */
    private static final AtomicInteger PORTS = new AtomicInteger(20_000);

    private final List<String> seeds = new ArrayList<>();

    /** Returns the properties of one more node. */
    Map<String, String> nextNode() {
        int port = PORTS.incrementAndGet();
        seeds.add("127.0.0.1:" + port);
        return new HashMap<>(Map.of(
                "consort.transports.tcp.port", String.valueOf(port),
                "consort.group.seeds", String.join(",", seeds),
                "consort.group.protocol", System.getProperty("protocol", "ring"),
                "consort.group.bootstrap.delay.ms", "0",
                "consort.vertx.serializable", "io.vertx.tests"));
    }

    List<String> nextJvmOptions() {
        // The two flags shorten the start of a JVM.
        return Stream.concat(
                        Stream.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                        nextNode().entrySet().stream().map(entry -> "-D" + entry))
                .toList();
    }

    ClusterManager nextManager() {
        ClusterSettings settings = new ClusterSettings(Map.of(), nextNode());
        return new ConsortClusterProvider(Optional.empty(), () -> settings);
    }
}
