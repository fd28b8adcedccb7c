package org.consort.objects;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consort.internal.Daemons;
import org.consort.spi.ThreadRole;

/** The threads of this package. They are daemons, and end when they are idle. */
final class Threads {

    /** Runs no application code, so that nothing delays the end of a grant. */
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
     * Returns a task that starts again after an {@link OutOfMemoryError}, which another thread may have caused. For
     * tasks that nobody else would restart.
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

    /** False on the threads that complete a group's futures. */
    static boolean mayWait() {
        return !ThreadRole.CALLBACK.isCurrent() && !ThreadRole.EVENT_LOOP.isCurrent();
    }

    /** Called before a request is sent, so that the exception means that nothing has happened. */
    static void checkMayWait() {
        if (!mayWait()) {
            throw new IllegalStateException("a callback of a group called a blocking method of a distributed object,"
                    + " which could wait forever for that same thread: call it from another thread");
        }
    }
}
