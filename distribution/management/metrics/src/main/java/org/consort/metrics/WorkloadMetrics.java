package org.consort.metrics;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Set;
import org.consort.Group;
import org.consort.monitoring.Inventory;

/** The gauges of standby services and of jobs. Thread-safe. */
final class WorkloadMetrics {

    private static final String ACTIVE = "consort_standby_active";
    private static final String READY = "consort_standby_ready_candidates";
    private static final String AGE = "consort_job_checkpoint_age_seconds";

    /** They have no series until there is such a service or job. */
    static final Set<String> NAMES = Set.of(ACTIVE, READY, AGE);

    private WorkloadMetrics() {}

    static List<MetricSnapshot> read(MonitoredNode node) {
        GaugeSnapshot.Builder active = GaugeSnapshot.builder()
                .name(ACTIVE)
                .help("1 if a candidate runs the standby service and its check has passed, 0 otherwise.");
        GaugeSnapshot.Builder ready = GaugeSnapshot.builder()
                .name(READY)
                .help("Number of candidates that could take over the standby service.");
        GaugeSnapshot.Builder age = GaugeSnapshot.builder()
                .name(AGE)
                .help(
                        "Time since the last checkpoint of a job that runs on this node, or since its start if that is later.");
        for (Group group : node.groups()) {
            // A node that is cut off can't know, and has an alert of its own.
            if (group.state() != Group.State.ACTIVE) {
                continue;
            }
            new Inventory(group, table -> true).localStandbyServices().forEach((service, facts) -> {
                Labels labels = Labels.of("group", group.name(), "service", service);
                active.dataPoint(point(labels, "active".equals(facts.get("state")) ? 1 : 0));
                ready.dataPoint(point(labels, facts.get("ready") instanceof List<?> names ? names.size() : 0));
            });
        }
        node.checkpointAges()
                .forEach((ages, group) -> ages.get()
                        .forEach(
                                (job, seconds) -> age.dataPoint(point(Labels.of("group", group, "id", job), seconds))));
        return List.of(active.build(), ready.build(), age.build());
    }

    private static GaugeDataPointSnapshot point(Labels labels, double value) {
        return GaugeDataPointSnapshot.builder().labels(labels).value(value).build();
    }
}
