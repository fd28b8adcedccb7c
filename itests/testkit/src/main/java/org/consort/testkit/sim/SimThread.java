package org.consort.testkit.sim;

import java.util.ArrayDeque;

/**
 * A simulated thread of a process. It runs tasks in order, and can be paused, slowed down and killed. Tasks are queued
 * while it is paused.
 */
public final class SimThread {

    private static final int BURST_LIMIT = 8;

    private final VirtualClock clock;
    private final Runnable burstEnd;
    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
    private long freeAtNanos;
    private long costNanos;
    private boolean scheduled;
    private boolean dead;
    private boolean running;

    /**
     * Creates an idle thread.
     *
     * @param burstEnd runs after each batch of queued tasks
     */
    public SimThread(VirtualClock clock, Runnable burstEnd) {
        this.clock = clock;
        this.burstEnd = burstEnd;
    }

    /** Queues a task to run after all earlier tasks. A killed thread drops the task. */
    public void post(Runnable task) {
        if (!dead) {
            inbox.add(task);
            wake();
        }
    }

    /** Runs a task after a delay, or later if the thread is busy or paused at that time. */
    public void postAfter(long delayNanos, Runnable task) {
        clock.after(delayNanos, () -> post(task));
    }

    /** Pauses the thread for the given time. Tasks are queued meanwhile. */
    public void pause(long nanos) {
        freeAtNanos = Math.max(freeAtNanos, clock.nowNanos() + nanos);
    }

    /** Ends every pause and slowdown. */
    public void restoreSpeed() {
        freeAtNanos = clock.nowNanos();
        costNanos = 0;
        scheduled = false;
        wake();
    }

    /** Makes each burst of tasks take the given time from now on. */
    public void slow(long nanosPerBurst) {
        costNanos = nanosPerBurst;
    }

    /** Stops the thread permanently. */
    public void kill() {
        dead = true;
        inbox.clear();
    }

    /** Returns true until the thread is killed. */
    public boolean isAlive() {
        return !dead;
    }

    /** Returns true while the thread is paused, or is still occupied by a slow burst. */
    public boolean isBusy() {
        return freeAtNanos > clock.nowNanos();
    }

    /** Returns true while the thread is running one of its tasks. */
    public boolean isRunning() {
        return running;
    }

    private void wake() {
        if (!scheduled && !inbox.isEmpty() && !dead) {
            scheduled = true;
            clock.at(freeAtNanos, this::burst);
        }
    }

    private void burst() {
        scheduled = false;
        if (dead || inbox.isEmpty()) {
            return;
        }
        if (isBusy()) {
            wake();
            return;
        }
        running = true;
        for (int i = 0; i < BURST_LIMIT && !inbox.isEmpty() && !isBusy(); i++) {
            inbox.remove().run();
        }
        if (!dead) {
            burstEnd.run();
            freeAtNanos = Math.max(freeAtNanos, clock.nowNanos() + costNanos);
        }
        running = false;
        wake();
    }
}
