package org.consort.etcd;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at most one warning a minute, so that clients can't fill the log. Event loop. */
final class ThrottledWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(ThrottledWarnings.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private long nextNanos = System.nanoTime();

    /** @param format as for SLF4J */
    void warn(String format, Object... arguments) {
        if (System.nanoTime() - nextNanos >= 0) {
            nextNanos = System.nanoTime() + INTERVAL_NANOS;
            LOG.warn("etcd front end: " + format, arguments);
        }
    }
}
