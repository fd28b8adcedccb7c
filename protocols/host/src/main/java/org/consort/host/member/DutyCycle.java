package org.consort.host.member;

import org.consort.host.kernel.context.MemberContext;
import org.consort.internal.InvariantViolation;

/**
 * Drives a member's work on the group's thread. Frames and events are handled as they arrive. At the end of each burst
 * of them, this class sends everything that is waiting in one batch, and sets the timer for the next deadline or
 * periodic tick. Nothing in it blocks.
 *
 * <p>An idle member ticks less often, and so sends fewer heartbeats. Any activity, or a missing heartbeat, restores the
 * usual interval.
 */
final class DutyCycle {

    /** A hash multiplier that gives nodes with similar names different tick offsets. */
    private static final long SCATTER = 0x9E3779B9L;

    private static final int IDLE_FACTOR = 4;

    /** A member becomes idle after this many ticks without activity. */
    private static final int ACTIVE_TICKS = 10;

    /** The callbacks through which the duty cycle runs the member's work. */
    interface Work {
        /** Does the work that was deferred until the protocol had returned, and sends everything that is waiting. */
        void endBurst(long nowNanos);

        /** Runs after {@code endBurst}, outside the duty cycle, and may end the member. */
        void afterBurst(long nowNanos);

        /** Runs the timers that are due. */
        void deadline(long nowNanos);

        /** Returns the time at which the next timer is due. */
        long nextDeadlineNanos();

        /** Does the periodic work. The second argument is the time by which this tick is late. */
        void tick(long nowNanos, long lateNanos);

        /**
         * Returns true if the member has no pending work, and has received a frame from every other member since the
         * given time.
         */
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

    /** Ends a burst of frames, events or tasks: sends everything that is waiting, and sets the timer. */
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

    /**
     * Runs the timers that are due, and the periodic work if a tick is due. Called when the requested deadline has
     * passed.
     */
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

    /**
     * Returns the time of the next tick. It is aligned so that all groups of a node tick together, because waking a
     * thread costs more than the tick of an idle group.
     */
    private long tickAfter(long now, long intervalNanos) {
        long offset = context.self().name().hashCode() * SCATTER;
        return now + intervalNanos - Math.floorMod(now + offset, intervalNanos);
    }

    /** Returns the time at which the group's thread last ran its periodic work. May be called from any thread. */
    long tickedNanos() {
        return tickedNanos;
    }

    /** Returns the thread that last ran the periodic work. May be called from any thread. */
    Thread thread() {
        return thread;
    }

    /** Forces the timer to be set again, because another thread runs the timers from now on. */
    void rearm() {
        wakeNanos = Long.MAX_VALUE;
        nextTickNanos = Math.min(nextTickNanos, context.now());
    }

    private void arm() {
        if (context.hasEnded()) {
            return;
        }
        long next = Math.min(nextTickNanos, work.nextDeadlineNanos());
        // An unchanged deadline that has already passed is set again, because an OutOfMemoryError may have prevented
        // the timer from being set.
        if (next != wakeNanos || next <= context.now()) {
            wakeNanos = next;
            context.executor().wakeAt(next);
        }
    }
}
