package org.consort.host.calls;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.consort.NotExecutedException;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/** Tells operators about the calls of a group that had to wait or were refused. Thread-safe. */
public final class RefusalLog {

    private static final Logger LOG = PlainTextLogger.of(RefusalLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String group;
    private final GroupCounters counters;
    private final LongSupplier clock;
    private final AtomicLong loggedNanos;

    /** @param clock supplies the time in nanoseconds */
    public RefusalLog(String group, GroupCounters counters, LongSupplier clock) {
        this.group = group;
        this.counters = counters;
        this.clock = clock;
        this.loggedNanos = new AtomicLong(clock.getAsLong() - INTERVAL_NANOS);
    }

    void waited() {
        counters.add(Count.CALLS_WAITED);
    }

    /** Counts a refused call, and logs it unless another one was logged in the last ten seconds. */
    public void refused(NotExecutedException refusal) {
        counters.add(Count.CALLS_REFUSED);
        long nowNanos = clock.getAsLong();
        long lastNanos = loggedNanos.get();
        if (nowNanos - lastNanos >= INTERVAL_NANOS && loggedNanos.compareAndSet(lastNanos, nowNanos)) {
            LOG.warn(
                    "CONSORT-H130 group={} thread=\"{}\" total={} a call was not executed, and is lost unless its caller"
                            + " checks the future: {}",
                    group,
                    Thread.currentThread().getName(),
                    counters.get(Count.CALLS_REFUSED),
                    refusal.getMessage());
        }
    }
}
