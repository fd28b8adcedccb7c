package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group;

/**
 * Decides when to warn that calls wait for an unavailable group. Only the outage counts, because a call may have waited
 * for a lock or an element long before it. Thread-safe.
 */
final class OutageWarnings {

    /** How often a waiting call checks, and so how exactly the start of an outage is known. */
    static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AtomicLong warnedNanos;
    private volatile long activeNanos;

    OutageWarnings(long nowNanos) {
        this.warnedNanos = new AtomicLong(nowNanos);
        this.activeNanos = nowNanos;
    }

    /** Returns for how long the outage has held up the call, if a warning is due. */
    Optional<Duration> check(Deadline call, Group.State state, long nowNanos) {
        if (state == Group.State.ACTIVE) {
            activeNanos = nowNanos;
            return Optional.empty();
        }
        long waitedNanos = Math.min(nowNanos - call.startNanos(), nowNanos - activeNanos);
        long last = warnedNanos.get();
        return !call.isStandby()
                        && waitedNanos >= INTERVAL_NANOS
                        && nowNanos - last >= INTERVAL_NANOS
                        && warnedNanos.compareAndSet(last, nowNanos)
                ? Optional.of(Duration.ofNanos(waitedNanos))
                : Optional.empty();
    }
}
