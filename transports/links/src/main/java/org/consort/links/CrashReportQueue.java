package org.consort.links;

import java.util.concurrent.atomic.AtomicInteger;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.GroupThread;

/**
 * Hands crash reports to a group's handler, on the group's thread. Anybody who can reach the port can send reports, and
 * the handler may have to check a signature for each. So a report keeps its place in the queue for a second after it
 * was handed over, which limits both their number and their rate. The limit is high, since unauthenticated clients
 * could otherwise fill the queue, and delay the report of a member.
 */
final class CrashReportQueue {

    /** The maximum number of reports that wait, and of those handed over within a second. */
    static final int LIMIT = 1_000;

    private static final long SECOND_NANOS = 1_000_000_000;

    private final GroupThread thread;
    private final LinkEventLoop loop;
    private final ChannelHandler handler;
    private final AtomicInteger places = new AtomicInteger(LIMIT);

    /**
     * Creates an empty queue.
     *
     * @param thread runs on this event loop
     */
    CrashReportQueue(GroupThread thread, LinkEventLoop loop, ChannelHandler handler) {
        this.thread = thread;
        this.loop = loop;
        this.handler = handler;
    }

    /** Adds a report. Returns false if the queue is full. Callable from any thread. */
    boolean offer(CrashReport report) {
        if (places.decrementAndGet() < 0) {
            places.incrementAndGet();
            return false;
        }
        thread.execute(() -> handOver(report));
        return true;
    }

    private void handOver(CrashReport report) {
        loop.schedule(places::incrementAndGet, SECOND_NANOS);
        handler.reported(report.member(), report.content());
    }
}
