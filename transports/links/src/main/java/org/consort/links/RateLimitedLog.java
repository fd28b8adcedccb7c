package org.consort.links;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Logs warnings about unknown clients, but only a few per period, so that a client that floods the port does not flood
 * the log too. Thread-safe; the limit is approximate.
 */
public final class RateLimitedLog {

    private static final int LINES_PER_PERIOD = 10;
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private final Logger log;
    private final AtomicLong periodStart = new AtomicLong(System.nanoTime());
    private final AtomicInteger lines = new AtomicInteger();

    /** Creates a rate limiter that writes to the given logger. */
    public RateLimitedLog(Logger log) {
        this.log = log;
    }

    /** Logs a warning about an event and the client that caused it, unless the rate limit has been reached. */
    public void warn(String what, Object from) {
        long start = periodStart.get();
        long now = System.nanoTime();
        if (now - start > PERIOD_NANOS && periodStart.compareAndSet(start, now)) {
            int omitted = lines.getAndSet(0) - LINES_PER_PERIOD;
            if (omitted > 0) {
                log.warn("CONSORT-T101 {} more warnings of this kind were not logged; see the statistics", omitted);
            }
        }
        if (lines.incrementAndGet() <= LINES_PER_PERIOD) {
            log.warn("CONSORT-T102 {} (from {})", NetworkErrors.printable(what), from);
        }
    }
}
