package org.consort.micrometer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.ByteBuffer;
import java.util.List;
import org.consort.Group;
import org.consort.junit.ConsortExtension;
import org.consort.monitoring.Metric;
import org.consort.monitoring.MetricCatalogue;
import org.consort.processes.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ConsortMetricsTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private double value(String name, String labels) {
        String series = name + "{group=\"test\"" + labels + "} ";
        String scrape = registry.scrape();
        return scrape.lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + series + "in " + scrape));
    }

    @Test
    void catalogue_metrics_are_published_to_prometheus_until_the_binder_is_closed() {
        Group group = consort.start("b");
        try (ConsortMetrics metrics = new ConsortMetrics(group)) {
            metrics.bindTo(registry);
            consort.awaitView("a", "b");
            group.submit(ByteBuffer.allocate(1000)).join();

            Await.until(
                    "the message is counted",
                    () -> value("consort_delivered_bytes_total", "") >= 1000
                            && value("consort_delivery_latency_seconds_sum", "") > 0);
            assertEquals(2, value("consort_group_members", ""));
            assertEquals(1, value("consort_group_state", ",state=\"active\""));
            assertEquals(0, value("consort_group_state", ",state=\"joining\""));
            assertTrue(registry.scrape().contains("consort_group_condition{condition=\"voter_missing\""));
            assertEquals(Double.NaN, value("consort_storage_log_bytes", ""));
            assertTrue(value("consort_delivery_latency_buckets_total", ",le=\"+Inf\"") >= 1);
            for (Metric metric : MetricCatalogue.OF_GROUPS) {
                String suffix = switch (metric.kind()) {
                    case GAUGE -> "";
                    case COUNTER -> "_total";
                    case HISTOGRAM -> "_count";
                };
                assertFalse(value(metric.name() + suffix, "") < 0, metric.name());
            }
        }
        assertEquals(List.of(), registry.getMeters());
    }
}
