package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group;

/**
 * Decides when to warn that calls are waiting for an unavailable group. Only the time since the start of the outage
 * counts, because a call may have been waiting for a lock or a queue element long before. Thread-safe.
 */
final class OutageWarnings {

    /**
     * The interval at which a waiting call checks the group's state. It is also the precision with which the start of
     * an outage is known.
     */
    static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AtomicLong warnedNanos;
    private volatile long activeNanos;

    OutageWarnings(long nowNanos) {
        this.warnedNanos = new AtomicLong(nowNanos);
        this.activeNanos = nowNanos;
    }

    /** Returns how long the outage has delayed the call if a warning is due, otherwise empty. */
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
