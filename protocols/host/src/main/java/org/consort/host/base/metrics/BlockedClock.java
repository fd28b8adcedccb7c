package org.consort.host.base.metrics;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Accumulates the time that this node has spent in the group while the group was blocked, across incarnations. Written
 * on the group's thread, and read on any thread.
 */
public final class BlockedClock {

    private volatile long sinceNanos;
    private final AtomicLong pastNanos = new AtomicLong();
    private volatile boolean blocked;

    /** Records whether the group is blocked from now on. */
    public void setBlocked(boolean to, long nowNanos) {
        if (to == blocked) {
            return;
        }
        if (to) {
            sinceNanos = nowNanos;
        } else {
            pastNanos.addAndGet(nowNanos - sinceNanos);
        }
        blocked = to;
    }

    public long millis(long nowNanos) {
        return (pastNanos.get() + (blocked ? nowNanos - sinceNanos : 0)) / 1_000_000;
    }
}
