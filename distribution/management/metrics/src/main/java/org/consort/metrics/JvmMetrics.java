package org.consort.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.List;

/**
 * The metrics of the JVM that affect a group: pauses, memory and processor time. They have the same names as in the
 * Prometheus client library.
 */
final class JvmMetrics {

    private JvmMetrics() {}

    static List<MetricSnapshot> read() {
        SummarySnapshot.Builder collections = SummarySnapshot.builder()
                .name("jvm_gc_collection_seconds")
                .help("Time spent in a given JVM garbage collector in seconds.");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections.dataPoint(SummaryDataPointSnapshot.builder()
                    .count(Math.max(0, collector.getCollectionCount()))
                    .sum(Math.max(0, collector.getCollectionTime()) * 1e-3)
                    .labels(Labels.of("gc", collector.getName()))
                    .build());
        }
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        GaugeSnapshot used = GaugeSnapshot.builder()
                .name("jvm_memory_used_bytes")
                .help("Used bytes of a given JVM memory area.")
                .dataPoint(gauge(memory.getHeapMemoryUsage().getUsed(), Labels.of("area", "heap")))
                .dataPoint(gauge(memory.getNonHeapMemoryUsage().getUsed(), Labels.of("area", "nonheap")))
                .build();
        GaugeSnapshot threads = GaugeSnapshot.builder()
                .name("jvm_threads_current")
                .help("Current thread count of a JVM.")
                .dataPoint(gauge(ManagementFactory.getThreadMXBean().getThreadCount(), Labels.EMPTY))
                .build();
        Duration spent = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        CounterSnapshot processor = CounterSnapshot.builder()
                .name("process_cpu_seconds")
                .help("Total user and system CPU time spent in seconds.")
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value(spent.toMillis() * 1e-3)
                        .build())
                .build();
        return List.of(collections.build(), used, threads, processor);
    }

    private static GaugeDataPointSnapshot gauge(double value, Labels labels) {
        return GaugeDataPointSnapshot.builder().value(value).labels(labels).build();
    }
}
