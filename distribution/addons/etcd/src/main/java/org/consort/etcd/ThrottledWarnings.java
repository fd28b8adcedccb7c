package org.consort.etcd;

import java.util.concurrent.TimeUnit;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/** Logs at most one warning per minute, so that clients cannot flood the log. Runs on the event loop. */
final class ThrottledWarnings {

    private static final Logger LOG = PlainTextLogger.of(ThrottledWarnings.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private long nextNanos = System.nanoTime();

    /**
     * Logs a warning, unless another warning was logged within the last minute.
     *
     * @param format an SLF4J format string
     */
    void warn(String format, Object... arguments) {
        if (System.nanoTime() - nextNanos >= 0) {
            nextNanos = System.nanoTime() + INTERVAL_NANOS;
            LOG.warn("etcd front end: " + format, arguments);
        }
    }
}
