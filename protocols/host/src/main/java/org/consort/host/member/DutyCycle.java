package org.consort.host.member;

import org.consort.host.base.runtime.InvariantViolation;
import org.consort.host.kernel.context.MemberContext;

/**
 * The event loop of the group's thread. It handles frames and events as they arrive. At the end of each burst it sends
 * everything that waits together, and sets the timer. Nothing in it blocks.
 *
 * <p>An idle member ticks less often, and so sends fewer heartbeats. Any activity, or a missing heartbeat, restores the
 * usual interval.
 */
final class DutyCycle {

    /** Gives nodes with similar names different offsets. */
    private static final long SCATTER = 0x9E3779B9L;

    private static final int IDLE_FACTOR = 4;

    /** A member becomes idle after this many ticks without activity. */
    private static final int ACTIVE_TICKS = 10;

    /** What the member does in a cycle. */
    interface Work {
        /** Does what was deferred until the protocol had returned, and sends everything that waits. */
        void endBurst(long nowNanos);

        /** Runs after that, outside the cycle, and may end the member. */
        void afterBurst(long nowNanos);

        /** Runs the timers that are due. */
        void deadline(long nowNanos);

        /** When the next timer is due. */
        long nextDeadlineNanos();

        /** Does the periodic work, this long after it was due. */
        void tick(long nowNanos, long lateNanos);

        /** Whether the member waits for nothing, and has heard all others since this time. */
        boolean isSettled(long sinceNanos);
    }

    private final MemberContext context;
    private final Work work;
    private final long tickNanos;
    private final long joinTickNanos;
    private final long idleTickNanos;
    private long activeNanos;
    private boolean inCycle;
    private long nextTickNanos;
    private long wakeNanos = Long.MAX_VALUE;
    private volatile long tickedNanos;
    private volatile Thread thread = Thread.currentThread();

    DutyCycle(MemberContext context, Work work, long tickNanos) {
        this.context = context;
        this.work = work;
        this.tickedNanos = context.now();
        this.tickNanos = tickNanos;
        this.nextTickNanos = tickedNanos;
        this.activeNanos = tickedNanos;
        long affordable = context.settings().timing().idleLimitNanos() / tickNanos;
        this.idleTickNanos = tickNanos * Math.max(1, Math.min(IDLE_FACTOR, affordable));
        this.joinTickNanos = Math.max(1, context.settings().timing().joinRetryNanos() / 8);
    }

    /** Ends a burst of frames, events or tasks. */
    void end() {
        if (inCycle || context.hasEnded()) {
            return;
        }
        InvariantViolation.check(
                context.executor().isCurrent(),
                "a duty cycle ran outside the member's thread, in epoch %d, at %d ns",
                context.status().epoch(),
                tickedNanos);
        inCycle = true;
        try {
            work.endBurst(context.now());
        } finally {
            inCycle = false;
        }
        long now = context.now();
        work.afterBurst(now);
        if (context.takeActive()) {
            activeNanos = now;
            nextTickNanos = Math.min(nextTickNanos, tickAfter(now, tickNanos));
        }
        arm();
    }

    /** A deadline has passed. */
    void deadline(long now) {
        wakeNanos = Long.MAX_VALUE;
        work.deadline(now);
        if (now >= nextTickNanos) {
            long lateNanos = now - nextTickNanos;
            nextTickNanos = context.isJoining() ? now + joinTickNanos : tickAfter(now, tickNanos);
            tickedNanos = now;
            thread = Thread.currentThread();
            work.tick(now, lateNanos);
            boolean isIdle =
                    now - activeNanos > ACTIVE_TICKS * tickNanos && work.isSettled(now - idleTickNanos + tickNanos / 2);
            if (isIdle) {
                nextTickNanos = tickAfter(now, idleTickNanos);
            }
        }
    }

    /** All groups of a node tick together, because waking a thread costs more than the tick of an idle group. */
    private long tickAfter(long now, long intervalNanos) {
        long offset = context.self().name().hashCode() * SCATTER;
        return now + intervalNanos - Math.floorMod(now + offset, intervalNanos);
    }

    /** When the group's thread last ran its periodic work. Any thread. */
    long tickedNanos() {
        return tickedNanos;
    }

    /** The thread that last ran the periodic work. Any thread. */
    Thread thread() {
        return thread;
    }

    /** Sets the timer again, since another thread runs the timers from now on. */
    void rearm() {
        wakeNanos = Long.MAX_VALUE;
        nextTickNanos = Math.min(nextTickNanos, context.now());
    }

    private void arm() {
        if (context.hasEnded()) {
            return;
        }
        long next = Math.min(nextTickNanos, work.nextDeadlineNanos());
        // A time that has passed is set again: an OutOfMemoryError may have prevented the timer from being set.
        if (next != wakeNanos || next <= context.now()) {
            wakeNanos = next;
            context.executor().wakeAt(next);
        }
    }
}
