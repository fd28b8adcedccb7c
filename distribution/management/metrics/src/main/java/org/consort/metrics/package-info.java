/**
 * Monitoring of a node: metrics in the format of Prometheus at {@code /metrics}, and the probes {@code /health/live},
 * {@code /health/ready} and {@code /health/healthy}, on the server of {@code consort-http}. The probes are also Apache
 * Felix health checks.
 *
 * <p>Read {@link org.consort.metrics.Monitoring} first; {@code MetricCatalogue} lists the metrics. All values come from
 * statistics that groups publish for any thread, so nothing here runs on a group's thread or waits for one.
 */
@NullMarked
package org.consort.metrics;

import org.jspecify.annotations.NullMarked;
