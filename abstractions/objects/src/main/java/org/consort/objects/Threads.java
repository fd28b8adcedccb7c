package org.consort.objects;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.spi.ThreadRole;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of this package. They are daemons, and end when they are idle. */
final class Threads {

    private static final Logger LOG = LoggerFactory.getLogger(Threads.class);
    private static final Executor LISTENERS =
            Executors.newCachedThreadPool(task -> daemon("consort-objects-listener", task));

    /** Runs no application code, so that nothing delays the end of a lease. */
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, task -> daemon("consort-objects-timer", task));

    static {
        TIMER.setKeepAliveTime(10, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private Threads() {}

    static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    static void schedule(long delayNanos, Runnable task) {
        var unused = TIMER.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs application code on a thread on which it may block. */
    static void execute(Runnable listener) {
        LISTENERS.execute(() -> runListener(listener));
    }

    /** Runs application code here, and logs what it throws. */
    static void runListener(Runnable listener) {
        try {
            listener.run();
        } catch (Throwable e) {
            LOG.error("CONSORT-O101 a listener of a distributed object failed; it still gets later events", e);
        }
    }

    /** Returns a trigger that runs a task on one thread at a time. Triggers during a run cause one more run. */
    static Runnable serial(Runnable task) {
        AtomicLong triggers = new AtomicLong();
        Runnable runs = () -> {
            for (long seen = triggers.get(); seen > 0; seen = triggers.addAndGet(-seen)) {
                runListener(task);
            }
        };
        return () -> {
            if (triggers.getAndIncrement() == 0) {
                try {
                    LISTENERS.execute(runs);
                } catch (OutOfMemoryError e) {
                    // There is no thread. The next trigger tries again.
                    triggers.set(0);
                    throw e;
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
