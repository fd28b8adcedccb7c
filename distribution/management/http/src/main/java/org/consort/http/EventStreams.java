package org.consort.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Problem;
import org.consort.commands.Route;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.access.Role;
import org.slf4j.Logger;

/** The open event streams, and the event buffers that they read. */
final class EventStreams {

    private static final Logger LOG = PlainTextLogger.of(EventStreams.class);
    private static final String PATH = "/v1/groups/{group}/events";

    private final Map<Group, EventCollector> collectors = new ConcurrentHashMap<>();
    private final Semaphore room;

    private final boolean keepsEvents;

    EventStreams(HttpSettings.Bounds bounds) {
        this.room = new Semaphore(bounds.streams());
        this.keepsEvents = bounds.keepsEvents();
    }

    /** Starts to collect a group's events immediately, if this server is configured to keep events. */
    void add(Group group) {
        if (keepsEvents) {
            collectors.computeIfAbsent(group, EventCollector::new).keep();
        }
    }

    Route route() {
        // This handler answers with an empty object, because a HEAD request must not open an event stream.
        return Route.of("GET", PATH, request -> ApiResponse.of(Map.of()))
                .query("after")
                .role(Role.WRITE);
    }

    /** Returns a semaphore that has one permit for each additional stream, of any kind, that may be opened. */
    Semaphore room() {
        return room;
    }

    boolean isFor(Route route, HttpServletRequest request) {
        return route.path().equals(PATH) && request.getMethod().equals("GET");
    }

    /**
     * Writes events until the client disconnects, the group is removed, or the server stops. Runs on the request's
     * thread.
     */
    void serve(ApiRequest apiRequest, HttpServletRequest request, HttpServletResponse response)
            throws InterruptedException {
        Group group = apiRequest.group();
        Optional<EventId> seen = seen(apiRequest, request);
        if (!room.tryAcquire()) {
            throw new Problem(
                            Problem.UNAVAILABLE,
                            "busy",
                            "too many event streams are open on this node: see 'streams.limit' in org.consort.http.cfg")
                    .later();
        }
        try {
            EventCollector collector = collectors.computeIfAbsent(group, EventCollector::new);
            collector.open(apiRequest, seen.isPresent());
            try {
                EventBuffer events = collector.events();
                boolean isKnown = seen.isEmpty() || isInHistory(seen.get(), events, apiRequest);
                new EventStream(events, request, response).run(seen.map(id -> isKnown ? id.at() : EventStream.NOTHING));
            } catch (IOException e) {
                LOG.debug("group={} an event stream client disconnected", group.name(), e);
            } finally {
                collector.left();
            }
        } finally {
            room.release();
        }
    }

    /** Returns true if the event is known to belong to the group's current history. */
    private static boolean isInHistory(EventId seen, EventBuffer events, ApiRequest request)
            throws InterruptedException {
        Receipt at = seen.at();
        if (seen.timeline().isEmpty()) {
            return at.equals(Receipt.NONE);
        }
        if (!seen.equals(events.id(at)) && isBeyond(at, events.last())) {
            // This node may merely lag behind the node that the client used before, so catch up first.
            request.await(Outcome.of(request.group().readPoint()));
        }
        return seen.equals(events.id(at));
    }

    private static boolean isBeyond(Receipt at, Receipt end) {
        return at.epoch() > end.epoch() || at.index() > end.index();
    }

    /**
     * Returns the ID of the last event that the client has seen. The ID is taken from the query parameter or, when a
     * browser reconnects, from the {@code Last-Event-ID} header.
     */
    private static Optional<EventId> seen(ApiRequest apiRequest, HttpServletRequest request) {
        return apiRequest
                .query()
                .text("after")
                .map(EventId::parse)
                .map(EventId::requireTimeline)
                .or(() ->
                        Optional.ofNullable(request.getHeader("Last-Event-ID")).map(EventId::parse));
    }

    /** Stops collecting a group's events. */
    void remove(Group group) {
        EventCollector collector = collectors.remove(group);
        if (collector != null) {
            collector.close();
        }
    }

    void close() {
        collectors.keySet().forEach(this::remove);
    }
}
