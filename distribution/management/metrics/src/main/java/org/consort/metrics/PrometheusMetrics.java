package org.consort.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health;
import org.consort.commands.Extension;
import org.consort.internal.PlainTextLogger;
import org.consort.monitoring.Metric;
import org.consort.monitoring.MetricCatalogue;
import org.consort.monitoring.StatisticsSample;
import org.slf4j.Logger;

/** Converts all metrics of a node to the Prometheus data model. */
final class PrometheusMetrics {

    private static final Logger LOG = PlainTextLogger.of(PrometheusMetrics.class);

    private PrometheusMetrics() {}

    /**
     * Returns the names of all metrics as Prometheus shows them, except for the metrics of the JVM and of extensions.
     */
    static Set<String> names() {
        Set<String> names = new TreeSet<>(Set.of(
                "consort_group_stack_info",
                "consort_group_state",
                "consort_group_condition",
                "consort_node_health",
                "consort_node_problems",
                "consort_http_denied_requests_total"));
        Stream.concat(MetricCatalogue.OF_GROUPS.stream(), MetricCatalogue.OF_TRANSPORTS.stream())
                .forEach(metric -> names.add(metric.name() + (metric.kind() == Metric.Kind.COUNTER ? "_total" : "")));
        return names;
    }

    static MetricSnapshots read(MonitoredNode node, Health health) {
        List<StatisticsSample> groups =
                node.groups().stream().map(StatisticsSample::by).toList();
        List<StatisticsSample> transports = node.transports().entrySet().stream()
                .map(each -> new StatisticsSample(each.getValue(), each.getKey().statistics()))
                .toList();
        List<MetricSnapshot> all = new ArrayList<>(JvmMetrics.read());
        MetricCatalogue.OF_GROUPS.forEach(metric -> all.add(snapshot(metric, groups, "group")));
        MetricCatalogue.OF_TRANSPORTS.forEach(metric -> all.add(snapshot(metric, transports, "transport")));
        all.add(stacks(groups));
        all.add(states(groups));
        all.add(conditions(groups));
        all.add(probes(health));
        all.add(problems(health));
        all.add(CounterSnapshot.builder()
                .name("consort_http_denied_requests")
                .help("HTTP requests denied because of an invalid token, an insufficient role, or a foreign origin.")
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value(node.denials().stream()
                                .mapToLong(LongSupplier::getAsLong)
                                .sum())
                        .build())
                .build());
        node.extensions().get().gauges().forEach(gauge -> add(gauge, node.groups(), all));
        return new MetricSnapshots(all);
    }

    /**
     * Adds the gauge of an extension. A faulty gauge is logged and omitted, so that the operator still gets all other
     * metrics.
     */
    private static void add(Extension.Gauge gauge, List<Group> groups, List<MetricSnapshot> all) {
        try {
            if (names().contains(gauge.name())
                    || all.stream()
                            .anyMatch(other -> other.getMetadata().getName().equals(gauge.name()))) {
                throw new IllegalArgumentException("another metric has this name");
            }
            GaugeSnapshot.Builder snapshot =
                    GaugeSnapshot.builder().name(gauge.name()).help(gauge.help());
            for (Group group : groups) {
                gauge.values()
                        .apply(group)
                        .forEach((label, value) -> snapshot.dataPoint(GaugeDataPointSnapshot.builder()
                                .labels(Labels.of("group", group.name(), gauge.label(), label))
                                .value(value)
                                .build()));
            }
            all.add(snapshot.build());
        } catch (RuntimeException | LinkageError e) {
            LOG.error("the gauge '{}' of an extension is left out of the metrics: {}", gauge.name(), e.toString());
        }
    }

    /**
     * Returns a metric's value in each sample, with the sample's name as the label. Samples without this value are left
     * out.
     */
    private static MetricSnapshot snapshot(Metric metric, List<StatisticsSample> all, String label) {
        List<StatisticsSample> known = all.stream().filter(metric::isIn).toList();
        return switch (metric.kind()) {
            case GAUGE -> {
                GaugeSnapshot.Builder gauge =
                        GaugeSnapshot.builder().name(metric.name()).help(metric.help());
                known.forEach(sample -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .value(metric.value(sample))
                        .labels(Labels.of(label, sample.name()))
                        .build()));
                yield gauge.build();
            }
            case COUNTER -> {
                CounterSnapshot.Builder counter =
                        CounterSnapshot.builder().name(metric.name()).help(metric.help());
                known.forEach(sample -> counter.dataPoint(CounterDataPointSnapshot.builder()
                        .value(metric.value(sample))
                        .labels(Labels.of(label, sample.name()))
                        .build()));
                yield counter.build();
            }
            case HISTOGRAM -> {
                HistogramSnapshot.Builder histogram =
                        HistogramSnapshot.builder().name(metric.name()).help(metric.help());
                known.forEach(sample -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(buckets(metric.buckets(sample)))
                        .sum(metric.value(sample))
                        .labels(Labels.of(label, sample.name()))
                        .build()));
                yield histogram.build();
            }
        };
    }

    private static ClassicHistogramBuckets buckets(Map<Double, Long> counts) {
        return ClassicHistogramBuckets.of(List.copyOf(counts.keySet()), List.copyOf(counts.values()));
    }

    /**
     * Returns the info metric that describes each group's stack. Labels that can change are on this separate metric,
     * which queries can join with other metrics, so that the time series of a counter continues when the protocol
     * changes.
     */
    private static MetricSnapshot stacks(List<StatisticsSample> groups) {
        InfoSnapshot.Builder info =
                InfoSnapshot.builder().name("consort_group_stack").help("The group's current stack.");
        groups.forEach(group -> info.dataPoint(InfoDataPointSnapshot.builder()
                .labels(Labels.of(
                        "group", group.name(),
                        "protocol", group.text("protocol"),
                        "transport", group.text("transport"),
                        "security", group.text("security")))
                .build()));
        return info.build();
    }

    private static MetricSnapshot conditions(List<StatisticsSample> groups) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(MetricCatalogue.CONDITION.name()).help(MetricCatalogue.CONDITION.help());
        for (StatisticsSample group : groups) {
            for (String kind : MetricCatalogue.CONDITION_KINDS) {
                gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .value(group.condition(kind))
                        .labels(Labels.of("group", group.name(), "condition", kind))
                        .build());
            }
        }
        return gauge.build();
    }

    private static MetricSnapshot states(List<StatisticsSample> groups) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(MetricCatalogue.STATE.name()).help(MetricCatalogue.STATE.help());
        for (StatisticsSample group : groups) {
            for (Group.State state : Group.State.values()) {
                String name = state.name().toLowerCase(Locale.ROOT);
                gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .value(group.state(state))
                        .labels(Labels.of("group", group.name(), "state", name))
                        .build());
            }
        }
        return gauge.build();
    }

    private static MetricSnapshot probes(Health health) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder()
                .name("consort_node_health")
                .help("1 if the node passes the probe, 0 otherwise.");
        for (Probe probe : Probe.values()) {
            gauge.dataPoint(GaugeDataPointSnapshot.builder()
                    .value(probe.faults(health).isEmpty() ? 1 : 0)
                    .labels(Labels.of("probe", probe.label()))
                    .build());
        }
        return gauge.build();
    }

    private static MetricSnapshot problems(Health health) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder()
                .name("consort_node_problems")
                .help("The number of the node's problems with this code and severity.");
        health.problems().stream()
                .collect(Collectors.groupingBy(
                        problem -> Labels.of(
                                "code", problem.code().toLowerCase(Locale.ROOT),
                                "severity", problem.severity().name().toLowerCase(Locale.ROOT)),
                        Collectors.summingDouble(problem -> 1)))
                .forEach((labels, count) -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .labels(labels)
                        .value(count)
                        .build()));
        return gauge.build();
    }
}
