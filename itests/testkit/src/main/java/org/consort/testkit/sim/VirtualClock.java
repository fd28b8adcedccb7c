package org.consort.testkit.sim;

import java.util.PriorityQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A virtual clock that jumps to the next scheduled task and runs it. Tasks with the same time run in the order in which
 * they were scheduled. For code with its own threads, it can {@linkplain #followRealTime wait} instead of jumping.
 */
public final class VirtualClock {

    /** One millisecond, in nanoseconds. */
    public static final long MILLI = 1_000_000;

    private record Due(long atNanos, long order, Runnable task) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return atNanos == other.atNanos ? Long.compare(order, other.order) : Long.compare(atNanos, other.atNanos);
        }
    }

    private final PriorityQueue<Due> queue = new PriorityQueue<>();
    private final long limit;
    private long nowNanos;
    private long made;
    private long ran;
    private int runningTasks;
    private final BlockingQueue<Runnable> external = new LinkedBlockingQueue<>();
    private boolean isRealTime;
    private long originNanos;

    /**
     * Creates a clock without tasks.
     *
     * @param limit the maximum number of tasks to run, so that every run ends
     */
    public VirtualClock(long limit) {
        this.limit = limit;
    }

    /** Returns true if the maximum number of tasks has run. No further tasks run after that. */
    public boolean isExhausted() {
        return ran >= limit;
    }

    /** The time, in nanoseconds from the start of the run. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of tasks that have run. */
    public long ran() {
        return ran;
    }

    /** Schedules a task for a time. A time in the past means now. */
    public void at(long nanos, Runnable task) {
        queue.add(new Due(Math.max(nanos, nowNanos), made++, task));
    }

    /** Runs a task after a delay. */
    public void after(long delayNanos, Runnable task) {
        at(nowNanos + delayNanos, task);
    }

    /** Keeps the clock from running ahead of real time from now on. Runs are then no longer repeatable. */
    public void followRealTime() {
        isRealTime = true;
        originNanos = System.nanoTime() - nowNanos;
    }

    /**
     * Runs a task as soon as possible, provided that the clock follows real time. Unlike the other methods, this method
     * may be called from any thread.
     */
    public void post(Runnable task) {
        external.add(task);
    }

    /** Runs all tasks that are due up to a time, and advances the clock to that time. */
    public void runUntil(long untilNanos) {
        while (isRealTime && nowNanos < untilNanos && !isExhausted()) {
            long next = queue.isEmpty()
                    ? untilNanos
                    : Math.min(untilNanos, queue.peek().atNanos());
            try {
                Runnable posted = external.poll(originNanos + next - System.nanoTime(), TimeUnit.NANOSECONDS);
                jumpTo(Math.min(next, System.nanoTime() - originNanos));
                // If the clock falls behind on a busy machine, do not catch up, because the protocol's real threads
                // cannot speed up.
                originNanos = Math.max(originNanos, System.nanoTime() - nowNanos - MILLI);
                if (posted != null) {
                    posted.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("the run was interrupted", e);
            }
        }
        jumpTo(untilNanos);
    }

    /**
     * Runs tasks until a condition holds, which is checked before each task, or until a time is reached. Never waits
     * for real time.
     *
     * @return whether the condition holds
     */
    public boolean runUntil(long untilNanos, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!runNext(untilNanos)) {
                nowNanos = Math.max(nowNanos, untilNanos);
                return false;
            }
        }
        return true;
    }

    /** Returns true if the caller is running within one of this clock's tasks. */
    boolean isInTask() {
        return runningTasks > 0;
    }

    private void jumpTo(long untilNanos) {
        runUntil(untilNanos, () -> false);
    }

    private boolean runNext(long untilNanos) {
        if (isExhausted() || queue.isEmpty() || queue.peek().atNanos() > untilNanos) {
            return false;
        }
        Due due = queue.remove();
        nowNanos = due.atNanos();
        ran++;
        runningTasks++;
        try {
            due.task().run();
        } finally {
            runningTasks--;
        }
        return true;
    }
}
