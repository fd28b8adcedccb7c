package org.consort.http;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.consort.spi.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state and load of groups, for the console and for dashboards. */
final class PulseHandlers {

    private static final Logger LOG = LoggerFactory.getLogger(PulseHandlers.class);

    private final Semaphore room;

    /** @param room has a permit for each stream that may still be opened */
    PulseHandlers(Semaphore room) {
        this.room = room;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/v1/modules", request -> ApiResponse.of(AvailableModules.here()))
                        .load(Route.Load.LOCAL),
                Route.get(
                                "/v1/groups/{group}/statistics",
                                request -> ApiResponse.of(Map.of(
                                        "statistics",
                                        new TreeMap<>(request.group().statistics()))))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/history", PulseHandlers::history)
                        .query("after")
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/deliveries", PulseHandlers::deliveries)
                        .query("limit")
                        .role(Role.WRITE),
                Route.get("/v1/groups/{group}/pulse", this::pulse).load(Route.Load.LOCAL));
    }

    private static GroupPulse of(ApiRequest request) {
        return request.groups().pulses().of(request.group());
    }

    private static ApiResponse history(ApiRequest request) {
        long after = request.query().number("after").orElse(0L);
        return ApiResponse.of(
                Map.of("events", of(request).history().after(after).events()));
    }

    private static ApiResponse deliveries(ApiRequest request) throws InterruptedException {
        long limit = request.query().number("limit").orElse(100L);
        if (limit < 1 || limit > RecentMessages.MOST) {
            throw Query.wrong("limit", "is " + limit + ", but must be from 1 to " + RecentMessages.MOST);
        }
        return ApiResponse.of(Map.of("deliveries", of(request).messages().page((int) limit)));
    }

    private ApiResponse pulse(ApiRequest request) {
        GroupPulse pulse = of(request);
        if (request.isForHeaders()) {
            return ApiResponse.of(Map.of());
        }
        if (!room.tryAcquire()) {
            throw new Problem(
                            Problem.UNAVAILABLE,
                            "busy",
                            "too many event streams are open on this node: close another page, or raise 'streams.limit' in org.consort.http.cfg")
                    .later();
        }
        return ApiResponse.of((StreamedBody) response -> {
            try {
                write(pulse, response);
            } catch (IOException e) {
                LOG.debug("group={} a pulse stream client disconnected", pulse.name(), e);
            } catch (InterruptedException e) {
                // The server is stopping, and so does the stream.
                Thread.currentThread().interrupt();
            } finally {
                room.release();
            }
        });
    }

    private static void write(GroupPulse pulse, HttpServletResponse response) throws IOException, InterruptedException {
        response.setContentType("text/event-stream");
        response.setCharacterEncoding("UTF-8");
        response.setHeader("Cache-Control", "no-store");
        ServletOutputStream out = response.getOutputStream();
        Map<String, Object> content = new LinkedHashMap<>(Map.of("before", pulse.rates()));
        long told = 0;
        Optional<GroupPulse.Sample> sample = pulse.next(0);
        while (sample.isPresent()) {
            EventHistory.Later later = pulse.history().after(told);
            content.put("rates", sample.get().rates());
            content.put("group", sample.get().facts());
            content.put("events", later.events());
            told = later.last();
            out.write("data: ".getBytes(StandardCharsets.US_ASCII));
            out.write(Json.write(content));
            out.write("\n\n".getBytes(StandardCharsets.US_ASCII));
            response.flushBuffer();
            content.clear();
            sample = pulse.next(sample.get().number());
        }
    }
}
