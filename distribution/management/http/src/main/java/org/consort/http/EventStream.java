package org.consort.http;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.Receipt;
import org.consort.commands.Json;

/**
 * The event stream of one client. Each event is written as a line of JSON or, if the client requests it, as a
 * Server-Sent Event. The stream has no queue of its own. If events are missing, because this node was not in the group
 * or the client fell behind the event buffer, the stream reports the gap.
 */
final class EventStream {

    /** The position of a client that has seen no event of the group's current history. */
    static final Receipt NOTHING = new Receipt(-1, -1);

    private static final int BATCH = 256;
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String SENT_EVENTS = "text/event-stream";

    private final EventBuffer events;
    private final HttpServletResponse response;
    private final boolean sentEvents;

    EventStream(EventBuffer events, HttpServletRequest request, HttpServletResponse response) {
        this.events = events;
        this.response = response;
        this.sentEvents = String.valueOf(request.getHeader("Accept")).contains(SENT_EVENTS);
    }

    /** Writes events until the client disconnects or the event buffer is closed. */
    void run(Optional<Receipt> seen) throws IOException, InterruptedException {
        response.setContentType(sentEvents ? SENT_EVENTS : "application/x-ndjson");
        response.setCharacterEncoding("UTF-8");
        response.setHeader("Cache-Control", "no-store");
        Receipt last = seen.orElse(NOTHING);
        EventId resumed = events.id(last);
        long position = begin(seen);
        // Send the headers now, because the first event may occur much later.
        response.flushBuffer();
        while (!events.isClosed()) {
            Optional<List<GroupEvent>> batch = events.read(position, BATCH, QUIET_NANOS);
            if (batch.isEmpty()) {
                position = events.first();
                if (!resumed.equals(events.id(last))) {
                    // This node has rejoined with a different history, which may reuse the same receipts.
                    last = NOTHING;
                }
                write(compacted("this node was out of the group, or this client was too slow. Read the state again"));
                continue;
            }
            for (GroupEvent event : batch.get()) {
                if (event.isAfter(last)) {
                    write(event);
                }
            }
            position += batch.get().size();
            if (batch.get().isEmpty()) {
                write(new GroupEvent(events.last(), "quiet", 0, Map::of));
            }
            response.flushBuffer();
        }
    }

    /**
     * Returns the buffer position at which the stream starts. If the client has missed events before that position,
     * writes an event that reports the gap.
     */
    private long begin(Optional<Receipt> seen) throws IOException {
        if (seen.isEmpty()) {
            long end = events.end();
            write(new GroupEvent(events.last(), "begin", 0, events::now));
            return end;
        }
        Optional<Long> next = events.positionAfter(seen.get());
        if (next.isPresent()) {
            return next.get();
        }
        String why = seen.get().equals(NOTHING)
                ? "this node can't find that event in its history: the group may have been bootstrapped again"
                : "the events after " + seen.get() + " are no longer kept, or this node never received them";
        write(compacted(why + ". Read the state again"));
        return events.first();
    }

    private GroupEvent compacted(String detail) {
        return new GroupEvent(events.lastMissing(), "compacted", 0, () -> Map.of("detail", detail));
    }

    private void write(GroupEvent event) throws IOException {
        ServletOutputStream out = response.getOutputStream();
        if (sentEvents) {
            out.write(("id: " + events.id(event.at()) + "\nevent: " + event.type() + "\ndata: ")
                    .getBytes(StandardCharsets.US_ASCII));
            Json.writeTo(event.content(), out);
            out.write('\n');
        } else {
            Json.writeTo(event.content(), out);
        }
        out.write('\n');
    }
}
