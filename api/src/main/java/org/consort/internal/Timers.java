package org.consort.internal;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.consort.Registration;
import org.jspecify.annotations.Nullable;

/**
 * Runs delayed and periodic tasks on one daemon thread, which exists only while there are tasks. Thread-safe.
 *
 * <p>It survives a full heap, unlike a {@code ScheduledExecutorService}, which allocates memory to wait, and cancels a
 * periodic task that throws. A task that runs out of memory runs again, shortly afterwards or at its next period, so it
 * must be safe to repeat. A task that schedules its successor does so last. Other failures go to the thread's uncaught
 * exception handler.
 */
public final class Timers implements AutoCloseable {

    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps the differences of all due times within the range of a {@code long}. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

    private final String threadName;
    private final Runnable loop = FullHeap.retrying(this::runTasks);
    private final Queue<Timer> queue = new PriorityQueue<>();

    private long scheduled;
    private volatile @Nullable Thread thread;
    private volatile boolean isClosed;

    /** The timer that the thread has taken from the queue, until it is finished or back in the queue. */
    private @Nullable Timer taken;

    /** Creates timers whose thread will have this name. */
    public Timers(String threadName) {
        this.threadName = threadName;
    }

    /** Runs a task after the delay, unless the registration or this object is closed first. */
    public Registration after(long delayNanos, Runnable task) {
        return add(new Timer(task, 0), delayNanos);
    }

    /**
     * Runs a task with pauses of this length, until the registration or this object is closed. A pause may be an eighth
     * shorter, so that tasks with the same period share a wake-up of the thread.
     */
    public Registration every(long periodNanos, Runnable task) {
        return add(new Timer(task, periodNanos), alignedPause(periodNanos));
    }

    private static long alignedPause(long periodNanos) {
        return periodNanos - Math.floorMod(System.nanoTime(), Math.max(1, periodNanos / 8));
    }

    private synchronized Registration add(Timer timer, long delayNanos) {
        if (!isClosed) {
            if (thread == null) {
                thread = Daemons.start(loop, threadName);
            }
            enqueue(timer, delayNanos);
            if (timer.equals(queue.peek())) {
                notifyAll();
            }
        }
        return timer;
    }

    private synchronized void enqueue(Timer timer, long delayNanos) {
        timer.dueNanos = System.nanoTime() + Math.max(0, Math.min(delayNanos, MAX_DELAY_NANOS));
        timer.order = scheduled++;
        queue.add(timer);
    }

    private void runTasks() {
        for (Timer timer = taken == null ? awaitDue() : taken; timer != null; timer = awaitDue()) {
            taken = timer;
            Runnable task = timer.task;
            if (task != null) {
                boolean hadMemory = run(task);
                if (timer.periodNanos > 0) {
                    enqueue(timer, alignedPause(timer.periodNanos));
                } else if (!hadMemory) {
                    enqueue(timer, FullHeap.PAUSE_NANOS);
                }
            }
            taken = null;
        }
    }

    /** Returns false if the task has run out of memory. */
    private static boolean run(Runnable task) {
        try {
            return FullHeap.completes(task);
        } catch (Throwable e) {
            Thread current = Thread.currentThread();
            current.getUncaughtExceptionHandler().uncaughtException(current, e);
            return true;
        }
    }

    /** Returns the next timer when it is due, or null if the thread is to end. */
    private synchronized @Nullable Timer awaitDue() {
        long idleUntilNanos = System.nanoTime() + KEEP_ALIVE_NANOS;
        while (!isClosed) {
            Timer first = queue.peek();
            long waitNanos = (first == null ? idleUntilNanos : first.dueNanos) - System.nanoTime();
            if (waitNanos > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedWait(this, waitNanos);
                } catch (InterruptedException e) {
                    // Only close() ends the thread. A task may have left the flag set.
                }
            } else if (first == null) {
                break;
            } else {
                return queue.poll();
            }
        }
        thread = null;
        return null;
    }

    /** Waits until the thread has ended after {@link #close}. Returns false if the time is up first. */
    public boolean awaitEnd(long nanos) throws InterruptedException {
        Thread running = thread;
        if (running != null) {
            TimeUnit.NANOSECONDS.timedJoin(running, nanos);
        }
        return thread == null;
    }

    /** Returns true once {@link #close} has been called. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Drops the tasks that have not started. Does not wait for a running task. */
    @Override
    public synchronized void close() {
        isClosed = true;
        queue.clear();
        notifyAll();
    }

    /** Like {@link #close}, but also interrupts a running task. */
    public synchronized void closeNow() {
        close();
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }

    private static final class Timer implements Registration, Comparable<Timer> {

        final long periodNanos;
        volatile @Nullable Runnable task;
        long dueNanos;
        long order;

        Timer(Runnable task, long periodNanos) {
            this.task = task;
            this.periodNanos = periodNanos;
        }

        @Override
        public int compareTo(Timer other) {
            return Long.signum(dueNanos == other.dueNanos ? order - other.order : dueNanos - other.dueNanos);
        }

        @Override
        public void close() {
            task = null;
        }
    }
}
