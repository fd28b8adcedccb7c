package org.consort.host.base.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time, in order, on threads that it shares with other executors. It occupies a thread only while
 * it has tasks, and sets that thread's name to its own name, and the thread's context class loader to that of the
 * executor's creator. Each task happens-before the next one. Thread-safe.
 */
final class SerialExecutor implements Environment.TaskExecutor {

    /**
     * How long to wait for a requested thread to start running tasks. After that, the request may have been lost
     * because the heap was full, so the next task requests another thread.
     */
    private static final long START_NANOS = 1_000_000_000L;

    private final String name;
    private final Executor threads;
    private final @Nullable ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final Runnable drain = this::drain;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isDraining;
    private boolean isStarting;
    private long startingNanos;
    private boolean isClosed;

    /** @param threads must accept every task, and never make one wait for another, because tasks may block */
    SerialExecutor(String name, Executor threads) {
        this.name = name;
        this.threads = threads;
    }

    @Override
    public boolean offer(Runnable task) {
        synchronized (this) {
            if (isClosed) {
                return false;
            }
            tasks.add(task);
            if (!needsThread()) {
                return true;
            }
        }
        threads.execute(drain);
        return true;
    }

    /** Requests another thread if tasks are waiting, and the last request seems to be lost. */
    void resume() {
        if (needsThread()) {
            threads.execute(drain);
        }
    }

    /** Returns true if the caller must request a thread. */
    private synchronized boolean needsThread() {
        if (isDraining || tasks.isEmpty() || (isStarting && System.nanoTime() - startingNanos < START_NANOS)) {
            return false;
        }
        isStarting = true;
        startingNanos = System.nanoTime();
        return true;
    }

    private void drain() {
        Thread thread = Thread.currentThread();
        if (!thread.getName().equals(name)) {
            thread.setName(name);
        }
        if (!beginDraining()) {
            return;
        }
        thread.setContextClassLoader(classes);
        for (Runnable task = next(); task != null; task = next()) {
            // Clears the interrupt flag, which the previous task may have left set.
            Thread.interrupted();
            try {
                task.run();
            } catch (Throwable e) {
                report(thread, e);
            }
        }
        thread.setContextClassLoader(null);
    }

    private static void report(Thread thread, Throwable failure) {
        try {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        } catch (Throwable e) {
            // The JVM also ignores exceptions from an uncaught exception handler. The remaining tasks must still run.
        }
    }

    /** Claims the queue for the calling thread. Returns false if another thread is already running the tasks. */
    private synchronized boolean beginDraining() {
        boolean isFirst = !isDraining;
        isDraining = true;
        isStarting = false;
        return isFirst;
    }

    private synchronized @Nullable Runnable next() {
        isDraining = !tasks.isEmpty();
        return tasks.poll();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
