package org.consort.metrics;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.consort.Health;
import org.jspecify.annotations.Nullable;

/** Answers Prometheus scrapes, in the text format that the scraper requests. */
final class MetricsPage extends HttpServlet {

    private static final long serialVersionUID = 1L;
    private static final ExpositionFormats FORMATS = ExpositionFormats.init();

    private final transient MonitoredNode node;
    private final transient Watchdog watchdog;

    MetricsPage(MonitoredNode node, Watchdog watchdog) {
        this.node = node;
        this.watchdog = watchdog;
    }

    /** Chooses a text format. The library's own choice may be protobuf, whose writer is not installed. */
    static ExpositionFormatWriter writerFor(@Nullable String accept) {
        ExpositionFormatWriter openMetrics = FORMATS.getOpenMetricsTextFormatWriter();
        return openMetrics.accepts(accept) ? openMetrics : FORMATS.getPrometheusTextFormatWriter();
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Health health = node.health().get();
        Optional<MetricSnapshots> all = watchdog.ask(() -> PrometheusMetrics.read(node, health));
        if (all.isEmpty()) {
            response.sendError(
                    HttpServletResponse.SC_SERVICE_UNAVAILABLE, "the groups did not report their statistics in time");
            return;
        }
        ExpositionFormatWriter writer = writerFor(request.getHeader("Accept"));
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        writer.write(body, all.get());
        response.setContentType(writer.getContentType());
        response.setContentLength(body.size());
        response.getOutputStream().write(body.toByteArray());
    }
}
