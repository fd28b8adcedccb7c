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
 * One client's stream of events: a line of JSON for each or, if the client asks for them, Server-Sent Events. It has no
 * queue. Where events are missing, since this node was not in the group or the client is too slow for the event buffer,
 * the stream says so.
 */
final class EventStream {

    /** The position of a client that has seen nothing of the present history. */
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

    /** Writes events until the client disconnects or no more events will come. */
    void run(Optional<Receipt> seen) throws IOException, InterruptedException {
        response.setContentType(sentEvents ? SENT_EVENTS : "application/x-ndjson");
        response.setCharacterEncoding("UTF-8");
        response.setHeader("Cache-Control", "no-store");
        Receipt last = seen.orElse(NOTHING);
        EventId resumed = events.id(last);
        long position = begin(seen);
        // The first event may come much later.
        response.flushBuffer();
        while (!events.isClosed()) {
            Optional<List<GroupEvent>> batch = events.read(position, BATCH, QUIET_NANOS);
            if (batch.isEmpty()) {
                position = events.first();
                if (!resumed.equals(events.id(last))) {
                    // This node is back in another history, which may use the same receipts again.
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

    /** Finds the position to begin at. If events before it are missing, the client is told. */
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
        byte[] json = Json.write(event.content());
        if (sentEvents) {
            out.write(("id: " + events.id(event.at()) + "\nevent: " + event.type() + "\ndata: ")
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(json);
            out.write('\n');
        } else {
            out.write(json);
        }
        out.write('\n');
    }
}
