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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker threads of a group. While a task waits for a future, the pool uses one more thread, up to a limit. Then
 * tasks stay in the queue. If no task ends any more, the running ones may be waiting for queued ones. So reserve
 * threads take over the queue. When those are used up too, waiting throws. Thread-safe.
 */
final class WorkerPool implements Environment.TaskExecutor {

    static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final int MAX_WAITING = 256;
    static final int MAX_WAITING_IN_RESERVE = 1024;

    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);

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

    /** The pool is stalled as long as this many regular tasks have ended. */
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
     * Runs the oldest task. After {@link #close} it runs all: that one may not be the task for which this call was
     * accepted.
     */
    private void runQueued() {
        for (Runnable task = tasks.poll(); task != null; task = regular.isShutdown() ? tasks.poll() : null) {
            // The task before may have left its thread interrupted.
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
