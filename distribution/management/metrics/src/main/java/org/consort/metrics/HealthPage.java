package org.consort.metrics;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.commands.Json;

/** Answers probes: 200 if there are no faults, else 503 with the reasons as JSON. */
final class HealthPage extends HttpServlet {

    private static final long serialVersionUID = 1L;

    private static final long FRESH_NANOS = 500_000_000;

    /**
     * Caches the last result of each probe. Otherwise many concurrent requests would queue behind each other and make a
     * healthy node appear dead.
     */
    private final transient Map<Probe, Result> results = new ConcurrentHashMap<>();

    private final transient MonitoredNode node;
    private final transient Watchdog watchdog;

    private record Result(List<String> faults, long nanos) {}

    HealthPage(MonitoredNode node, Watchdog watchdog) {
        this.node = node;
        this.watchdog = watchdog;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Optional<Probe> probe = Arrays.stream(Probe.values())
                .filter(each -> ("/" + each.label()).equals(request.getPathInfo()))
                .findFirst();
        if (probe.isEmpty()) {
            send(
                    response,
                    HttpServletResponse.SC_NOT_FOUND,
                    "unknown",
                    List.of("use /health/live, /health/ready or /health/healthy"));
            return;
        }
        List<String> faults = faults(probe.get());
        int status = faults.isEmpty() ? HttpServletResponse.SC_OK : HttpServletResponse.SC_SERVICE_UNAVAILABLE;
        send(response, status, (faults.isEmpty() ? "" : "not ") + probe.get().label(), faults);
    }

    private List<String> faults(Probe of) {
        return results.compute(
                        of,
                        (probe, last) -> last != null && System.nanoTime() - last.nanos() < FRESH_NANOS
                                ? last
                                : new Result(probe.faults(node, watchdog), System.nanoTime()))
                .faults();
    }

    private static void send(HttpServletResponse response, int status, String word, List<String> reasons)
            throws IOException {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("status", word);
        facts.put("reasons", reasons);
        byte[] body = Json.write(facts);
        response.setStatus(status);
        response.setContentType("application/json");
        response.setHeader("Cache-Control", "no-store");
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }
}
