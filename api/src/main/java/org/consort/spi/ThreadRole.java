package org.consort.spi;

import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/**
 * Marks the threads that Consort needs to complete futures, so that a {@link CallbackFuture} can refuse to block them.
 */
@Provisional
public enum ThreadRole {
    /** The role of a thread that is running a callback of a group. */
    CALLBACK,
    /**
     * The role of a thread that runs the event loop of a transport. That thread is also the group's thread of one or
     * more groups.
     */
    EVENT_LOOP;

    private static final ThreadLocal<@Nullable ThreadRole> CURRENT = new ThreadLocal<>();

    /** Runs a task on the current thread, which has this role until the task returns. */
    public void run(Runnable task) {
        // A simulation runs everything on one thread, so the role must not outlive the task.
        ThreadRole outer = CURRENT.get();
        CURRENT.set(this);
        try {
            task.run();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Returns true if the current thread has no role, so that it may wait for a group. */
    public static boolean mayWait() {
        return CURRENT.get() == null;
    }

    /** Returns true if the current thread has this role. */
    public boolean isCurrent() {
        return CURRENT.get() == this;
    }
}
