package org.consort.links;

import java.util.concurrent.atomic.AtomicInteger;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.GroupThread;

/**
 * Passes crash reports to a group's handler on the group's thread, with a rate limit. Anybody who can reach the port
 * can send reports, and the handler may have to check a signature for each report. So a report keeps its slot in the
 * queue for one second after it has been handled, which limits both the number and the rate of reports. The limit is
 * high, because unauthenticated clients could otherwise fill the queue, and delay a genuine report.
 */
final class CrashReportQueue {

    /** The maximum total number of reports that are waiting or were handled within the last second. */
    static final int LIMIT = 1_000;

    private static final long SECOND_NANOS = 1_000_000_000;

    private final GroupThread thread;
    private final LinkEventLoop loop;
    private final ChannelHandler handler;
    private final AtomicInteger places = new AtomicInteger(LIMIT);

    /**
     * Creates an empty queue.
     *
     * @param thread the group's thread, which must run on the given event loop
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
