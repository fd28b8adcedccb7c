package org.consort.host.base.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * The pool of worker threads on which a group runs user code that may block. While a task waits for a future, the pool
 * adds a thread to compensate, up to a limit; beyond that limit, new tasks stay in the queue. If no task finishes for a
 * while, the running tasks may be waiting for queued tasks, so reserve threads take over the queue to resolve the
 * deadlock. When the reserve is exhausted too, waiting for a future throws an exception. Thread-safe.
 */
final class WorkerPool implements Environment.TaskExecutor {

    static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final int MAX_WAITING = 256;
    static final int MAX_WAITING_IN_RESERVE = 1024;

    private static final Logger LOG = PlainTextLogger.of(WorkerPool.class);

    private final String name;
    private final int threads;
    private final Consumer<Runnable> timer;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger number = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicBoolean watching = new AtomicBoolean();
    private final ForkJoinPool regular;
    private final ForkJoinPool reserve;

    /**
     * The value of {@code ended} when a stall was last detected. The pool counts as stalled until another regular task
     * ends.
     */
    private volatile long stalledAt = -1;

    /**
     * Creates a pool. Threads start when they are needed.
     *
     * @param timer runs a task after {@link #STALL_NANOS}
     */
    WorkerPool(String name, int threads, Consumer<Runnable> timer) {
        this.name = name;
        this.threads = threads;
        this.timer = timer;
        this.regular = pool(MAX_WAITING, full -> {
            watch();
            return true;
        });
        this.reserve = pool(MAX_WAITING_IN_RESERVE, full -> {
            throw new IllegalStateException("this task can't wait for a future, because all threads of " + name
                    + " are waiting: start fewer such tasks at a time, or use thenCompose");
        });
    }

    private ForkJoinPool pool(int maxWaiting, Predicate<ForkJoinPool> whenFull) {
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        ForkJoinPool.ForkJoinWorkerThreadFactory factory = pool -> {
            ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
            thread.setName(name + "-" + number.incrementAndGet());
            thread.setContextClassLoader(classes);
            return thread;
        };
        return new ForkJoinPool(
                threads, factory, null, true, 0, threads + maxWaiting, threads, whenFull, 1, TimeUnit.MINUTES);
    }

    @Override
    public boolean offer(Runnable task) {
        tasks.add(task);
        boolean taken = stalledAt == ended.get() ? offer(reserve, this::runQueued) : offer(regular, this::runRegular);
        return taken || !tasks.remove(task);
    }

    private static boolean offer(ForkJoinPool pool, Runnable task) {
        try {
            pool.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("a task was submitted after the pool was closed", e);
            return false;
        }
    }

    private void runRegular() {
        running.incrementAndGet();
        try {
            runQueued();
        } finally {
            running.decrementAndGet();
            ended.incrementAndGet();
        }
    }

    /**
     * Runs the oldest queued task. After {@link #close}, runs all queued tasks, because the oldest task may not be the
     * one for which this call was scheduled, and no accepted task may be left behind.
     */
    private void runQueued() {
        for (Runnable task = tasks.poll(); task != null; task = regular.isShutdown() ? tasks.poll() : null) {
            // Clears the interrupt flag, which the previous task may have left set.
            Thread.interrupted();
            task.run();
        }
    }

    private void watch() {
        if (watching.compareAndSet(false, true)) {
            long before = ended.get();
            timer.accept(() -> check(before));
        }
    }

    private void check(long endedBefore) {
        watching.set(false);
        if (running.get() <= threads || stalledAt == ended.get()) {
            return;
        }
        if (ended.get() != endedBefore) {
            watch();
            return;
        }
        LOG.warn(
                "CONSORT-H115 {} threads of {} are waiting, and no task is finishing; reserve threads take over",
                running.get(),
                name);
        stalledAt = endedBefore;
        for (int left = tasks.size(); left > 0; left--) {
            offer(reserve, this::runQueued);
        }
    }

    @Override
    public void close() {
        regular.shutdown();
        reserve.shutdown();
    }
}
