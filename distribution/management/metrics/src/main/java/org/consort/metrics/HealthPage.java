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
import java.util.function.Supplier;
import org.consort.Health;
import org.consort.commands.Json;

/** Answers probes: 200 if there are no faults, else 503 with the reasons as JSON. */
final class HealthPage extends HttpServlet {

    private static final long serialVersionUID = 1L;

    private final transient Supplier<Health> health;

    HealthPage(Supplier<Health> health) {
        this.health = health;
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
        List<String> faults = probe.get().faults(health.get());
        int status = faults.isEmpty() ? HttpServletResponse.SC_OK : HttpServletResponse.SC_SERVICE_UNAVAILABLE;
        send(response, status, (faults.isEmpty() ? "" : "not ") + probe.get().label(), faults);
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
