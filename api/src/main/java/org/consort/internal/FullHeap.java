package org.consort.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps threads and periodic tasks alive while the heap is full. Any thread can fill the heap, so any allocation can
 * fail, also the one with which a {@code catch} block logs the failure. Wrap a task in advance: the wrappers allocate
 * nothing when they run.
 */
public final class FullHeap {

    /** The pause before the next attempt. Each failed attempt costs the whole process a full garbage collection. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int MAX_CAUSES = 8;

    static {
        // Resolving a class at its first use allocates memory, so the code that handles the error runs once now.
        isCauseOf(new IllegalStateException());
        LockSupport.parkNanos(0);
    }

    private FullHeap() {}

    /** Wraps a task, such as the loop of a thread, so that it starts again whenever it runs out of memory. */
    public static Runnable retrying(Runnable task) {
        return () -> {
            while (!completes(task)) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        };
    }

    /** Wraps a periodic task for an executor that would cancel it after the first run that is out of memory. */
    public static Runnable skipping(Runnable task) {
        return () -> completes(task);
    }

    /** Runs a task, and returns false if it has run out of memory. Throws any other failure. */
    static boolean completes(Runnable task) {
        try {
            task.run();
            return true;
        } catch (RuntimeException | Error e) {
            if (isCauseOf(e)) {
                return false;
            }
            throw e;
        }
    }

    /** The JDK wraps the error in places, for example when it links a lambda or closes a resource. */
    private static boolean isCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return true;
            }
        }
        return false;
    }
}
