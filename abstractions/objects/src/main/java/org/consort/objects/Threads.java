package org.consort.objects;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consort.internal.Daemons;
import org.consort.spi.ThreadRole;

/** The threads of this package. They are daemons, and end when they are idle. */
final class Threads {

    /**
     * The thread for this package's timers. It runs no application code, so that nothing can delay the detection of a
     * lost grant.
     */
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, task -> daemon("consort-objects-timer", task));

    static {
        TIMER.setKeepAliveTime(10, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private Threads() {}

    static Thread daemon(String name, Runnable task) {
        return Daemons.create(task, name);
    }

    static void schedule(long delayNanos, Runnable task) {
        TIMER.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Wraps a task so that it restarts after an {@link OutOfMemoryError}, which another thread may have caused. Used
     * for tasks that would otherwise never be restarted.
     */
    static Runnable despiteFullHeap(Runnable task) {
        return () -> {
            while (true) {
                try {
                    task.run();
                    return;
                } catch (OutOfMemoryError e) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
            }
        };
    }

    /**
     * Throws if the calling thread must not block. Call it before sending a request, so that the exception implies that
     * the request had no effect.
     */
    static void checkMayWait() {
        if (!ThreadRole.mayWait()) {
            throw new IllegalStateException("a callback of a group called a blocking method of a distributed object,"
                    + " which could wait forever for that same thread: call it from another thread");
        }
    }
}
