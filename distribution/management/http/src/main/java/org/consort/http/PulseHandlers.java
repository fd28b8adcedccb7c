package org.consort.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    /** The ID of a {@link GroupPulse}, and of the last event that a client has received with it. */
    private static final Pattern CURSOR = Pattern.compile("([0-9a-f]+)-([0-9]{1,18})");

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
                        .load(Route.Load.LOCAL),
                Route.of("GET", "/v1/groups/{group}/pulse/latest", this::latest)
                        .query("after")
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

    /**
     * Returns one pulse at once. A browser has only six connections to a server for all its tabs, so a page must not
     * keep one open for a stream.
     */
    private ApiResponse latest(ApiRequest request) {
        GroupPulse pulse = of(request);
        OptionalLong seen = request.query()
                .text("after")
                .map(cursor -> eventOf(cursor, pulse))
                .orElse(OptionalLong.empty());
        EventHistory.Later later = request.node().history(request.group()).after(seen.orElse(0));
        Map<String, Object> content = content(pulse, pulse.latest(), later, seen.isEmpty());
        content.put("cursor", pulse.id() + "-" + later.last());
        return ApiResponse.of(content);
    }

    /** Returns the last event that the client has seen, or empty if that was in another history. */
    private static OptionalLong eventOf(String cursor, GroupPulse pulse) {
        Matcher parts = CURSOR.matcher(cursor);
        if (!parts.matches()) {
            throw Query.wrong("after", "is '" + cursor + "', but must be the 'cursor' of an earlier pulse");
        }
        return parts.group(1).equals(pulse.id())
                ? OptionalLong.of(Long.parseLong(parts.group(2)))
                : OptionalLong.empty();
    }

    private static Map<String, Object> content(
            GroupPulse pulse, GroupPulse.Sample sample, EventHistory.Later later, boolean isFirst) {
        Map<String, Object> content = new LinkedHashMap<>();
        if (isFirst) {
            content.put("before", pulse.ratesBefore(sample));
        }
        content.put("rates", sample.rates());
        content.put("group", sample.facts());
        content.put("events", later.events());
        return content;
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
                            "too many event streams are open on this node: close one, or raise 'streams.limit' in org.consort.http.cfg")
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
        boolean isFirst = true;
        long lastSent = 0;
        Optional<GroupPulse.Sample> sample = pulse.next(0);
        while (sample.isPresent()) {
            EventHistory.Later later = history.after(lastSent);
            lastSent = later.last();
            out.write("data: ".getBytes(StandardCharsets.US_ASCII));
            out.write(Json.write(content(pulse, sample.get(), later, isFirst)));
            out.write("\n\n".getBytes(StandardCharsets.US_ASCII));
            out.flush();
            isFirst = false;
            sample = pulse.next(sample.get().number());
        }
    }
}
