package org.consort.objects;

import org.consort.internal.Daemons;
import org.consort.internal.Timers;
import org.consort.spi.ThreadRole;

/** The threads of this package. They are daemons, and end when they are idle. */
final class Threads {

    /**
     * The thread for this package's timers. It runs no application code, so that nothing can delay the detection of a
     * lost grant.
     */
    private static final Timers TIMER = new Timers("consort-objects-timer");

    private Threads() {}

    static Thread daemon(String name, Runnable task) {
        return Daemons.create(task, name);
    }

    static void schedule(long delayNanos, Runnable task) {
        TIMER.after(delayNanos, task);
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
