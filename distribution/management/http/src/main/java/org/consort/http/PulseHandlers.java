package org.consort.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.consort.Group;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.EventHistory;
import org.consort.commands.Json;
import org.consort.commands.Problem;
import org.consort.commands.Query;
import org.consort.commands.Route;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.access.Role;
import org.slf4j.Logger;

/** The routes that report the state and load of groups to the console and to dashboards. */
final class PulseHandlers {

    private static final Logger LOG = PlainTextLogger.of(PulseHandlers.class);

    private final Semaphore room;
    private final Map<Group, GroupPulse> pulses = new ConcurrentHashMap<>();

    /** @param room a semaphore with one permit for each additional stream that may be opened */
    PulseHandlers(Semaphore room) {
        this.room = room;
    }

    List<Route> routes() {
        return List.of(
                Route.of("GET", "/v1/groups/{group}/deliveries", this::deliveries)
                        .query("limit")
                        .role(Role.WRITE),
                Route.of("GET", "/v1/groups/{group}/pulse", this::pulse)
                        .role(Role.READ)
                        .load(Route.Load.LOCAL));
    }

    void add(Group group) {
        pulses.computeIfAbsent(group, GroupPulse::new);
    }

    void remove(Group group) {
        Optional.ofNullable(pulses.remove(group)).ifPresent(GroupPulse::close);
    }

    void close() {
        pulses.keySet().forEach(this::remove);
    }

    private GroupPulse of(ApiRequest request) {
        return Optional.ofNullable(pulses.get(request.group()))
                .orElseThrow(() -> new Problem(
                        Problem.NOT_FOUND,
                        "no-such-group",
                        "this node is joining or leaving group '"
                                + request.group().name() + "'"));
    }

    private ApiResponse deliveries(ApiRequest request) throws InterruptedException {
        long limit = request.query().number("limit").orElse(100L);
        if (limit < 1 || limit > RecentMessages.MOST) {
            throw Query.wrong("limit", "is " + limit + ", but must be from 1 to " + RecentMessages.MOST);
        }
        return ApiResponse.of(Map.of("deliveries", of(request).messages().page((int) limit)));
    }

    private ApiResponse pulse(ApiRequest request) {
        GroupPulse pulse = of(request);
        EventHistory history = request.node().history(request.group());
        if (request.caller() instanceof HttpCaller http
                && http.request().getMethod().equals("HEAD")) {
            return ApiResponse.of(Map.of());
        }
        if (!room.tryAcquire()) {
            throw new Problem(
                            Problem.UNAVAILABLE,
                            "busy",
                            "too many event streams are open on this node: close another page, or raise 'streams.limit' in org.consort.http.cfg")
                    .later();
        }
        return ApiResponse.stream("text/event-stream;charset=utf-8", out -> {
            try {
                write(pulse, history, out);
            } catch (IOException e) {
                LOG.debug("group={} a pulse stream client disconnected", pulse.name(), e);
            } catch (InterruptedException e) {
                // The server is stopping, so the stream ends.
                Thread.currentThread().interrupt();
            } finally {
                room.release();
            }
        });
    }

    private static void write(GroupPulse pulse, EventHistory history, OutputStream out)
            throws IOException, InterruptedException {

        Map<String, Object> content = new LinkedHashMap<>(Map.of("before", pulse.rates()));
        long lastSent = 0;
        Optional<GroupPulse.Sample> sample = pulse.next(0);
        while (sample.isPresent()) {
            EventHistory.Later later = history.after(lastSent);
            content.put("rates", sample.get().rates());
            content.put("group", sample.get().facts());
            content.put("events", later.events());
            lastSent = later.last();
            out.write("data: ".getBytes(StandardCharsets.US_ASCII));
            out.write(Json.write(content));
            out.write("\n\n".getBytes(StandardCharsets.US_ASCII));
            out.flush();
            content.clear();
            sample = pulse.next(sample.get().number());
        }
    }
}
