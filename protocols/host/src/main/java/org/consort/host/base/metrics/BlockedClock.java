package org.consort.host.base.metrics;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Adds up the time for which this node was in the group while the group was blocked, across incarnations. Written on
 * the group's thread, read on any.
 */
public final class BlockedClock {

    private final String group;
    private volatile long sinceNanos;
    private final AtomicLong pastNanos = new AtomicLong();
    private volatile boolean blocked;
    private Runnable endEvent = () -> {};

    public BlockedClock(String group) {
        this.group = group;
    }

    /** The group is blocked from now on, or no longer. */
    public void setBlocked(boolean to, String why, long nowNanos) {
        if (to == blocked) {
            return;
        }
        if (to) {
            sinceNanos = nowNanos;
            endEvent = FlightRecorder.blocked(group, why);
        } else {
            pastNanos.addAndGet(nowNanos - sinceNanos);
            endEvent.run();
        }
        blocked = to;
    }

    public long millis(long nowNanos) {
        return (pastNanos.get() + (blocked ? nowNanos - sinceNanos : 0)) / 1_000_000;
    }
}
