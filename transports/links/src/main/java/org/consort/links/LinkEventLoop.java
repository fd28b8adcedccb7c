package org.consort.links;

import java.util.concurrent.Executor;

/**
 * The event loop of a transport. Each iteration does the transport's I/O and then runs the submitted tasks.
 * {@link #execute} may be called from any thread; its tasks run soon, in the order of the calls. {@link #isCurrent} may
 * be called from any thread too. The other methods must be called on the loop's own thread.
 */
public interface LinkEventLoop extends Executor {

    /** A scheduled task. */
    interface ScheduledTask {
        /** Cancels the task. */
        void cancel();
    }

    /** True if it is called on the loop's thread. */
    boolean isCurrent();

    /** Schedules the task to run once after the delay. The task never runs within this call. */
    ScheduledTask schedule(Runnable task, long inNanos);

    /** Runs the task once, at the end of the current iteration. */
    void atEnd(Runnable end);
}
