package org.consort.objects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * A thread pool for the application's listeners, which may block. It stays within its usual number of threads as long
 * as calls keep completing. If hardly any call completes, the running calls may be hung or waiting for queued calls, so
 * the pool adds threads, up to {@value #MAX_THREADS}. Thread-safe.
 *
 * <p>Workers start one at a time: a worker that takes a task and leaves others in the queue starts the next worker. So
 * a task does not wait for one that blocks, and a burst of brief tasks wakes few threads.
 */
final class ListenerPool {

    static final int THREADS = 64;
    static final int MAX_THREADS = 2048;
    /** The pool counts as stalled if fewer calls than this complete between two checks. */
    static final int MIN_CALLS = 16;

    static final ListenerPool EVENTS = new ListenerPool("consort-objects-listener", THREADS);
    /**
     * Runs the listeners for lost grants. It is a separate pool, because a holder must learn of its loss even if other
     * listeners are busy.
     */
    static final ListenerPool LOSSES = new ListenerPool("consort-objects-loss", MAX_THREADS);
    /** Sends the requests of asynchronous calls. It runs no listeners, because listeners may wait for those calls. */
    static final ListenerPool REQUESTS = new ListenerPool("consort-objects-request", THREADS);
    /** Sends the writes that wait for their row. Each row takes a thread, which {@link #REQUESTS} must not wait for. */
    static final ListenerPool ROW_WRITERS = new ListenerPool("consort-objects-row-writer", THREADS);
    /** Wakes the threads that wait for a read, which must not depend on the application's callbacks. */
    static final ListenerPool READERS = new ListenerPool("consort-objects-reader", THREADS);
    /** Completes the futures of asynchronous calls, and so runs their stages. */
    private static final ListenerPool COMPLETIONS = new ListenerPool("consort-objects-completion", THREADS);

    /** Takes the place of {@link #COMPLETIONS} for the calls of a stage, which may wait for them. */
    private static final ListenerPool INNER_COMPLETIONS = new ListenerPool("consort-objects-inner-completion", THREADS);

    private static final ThreadLocal<ListenerPool> CURRENT = new ThreadLocal<>();
    private static final Logger LOG = PlainTextLogger.of(ListenerPool.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int STARTING = 2 * MAX_THREADS;

    private final int usualThreads;
    private final Executor threads;
    private final Consumer<Runnable> timer;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** The number of workers, plus {@link #STARTING} for each one that has not looked at the queue yet. */
    private final AtomicInteger workers = new AtomicInteger();

    private final AtomicLong ended = new AtomicLong();
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Tasks that reach each of their pools at once, and so wake few threads. Not thread-safe. */
    static final class Batch {

        private final Map<ListenerPool, List<Runnable>> byPool = new HashMap<>();

        void add(ListenerPool pool, Runnable task) {
            byPool.computeIfAbsent(pool, same -> new ArrayList<>()).add(task);
        }

        void execute() {
            byPool.forEach(ListenerPool::executeAll);
        }
    }

    private ListenerPool(String name, int usualThreads) {
        this(
                usualThreads,
                Executors.newCachedThreadPool(task -> Threads.daemon(name, task)),
                check -> Threads.schedule(CHECK_NANOS, check));
    }

    /**
     * Creates a pool.
     *
     * @param timer runs a task when the next check for a stall is due
     */
    ListenerPool(int usualThreads, Executor threads, Consumer<Runnable> timer) {
        this.usualThreads = usualThreads;
        this.threads = threads;
        this.timer = timer;
    }

    /** Returns the pool that completes the future of a call of the calling thread. It is never that thread's pool. */
    static ListenerPool completions() {
        return COMPLETIONS.equals(CURRENT.get()) ? INNER_COMPLETIONS : COMPLETIONS;
    }

    /** Runs application code on the calling thread, and logs any exception that it throws. */
    static void call(Runnable listener) {
        try {
            // Clear the interrupt flag, which the previous listener may have left set.
            Thread.interrupted();
            listener.run();
        } catch (Throwable e) {
            logFailure(e);
        }
    }

    private static void logFailure(Throwable failure) {
        try {
            LOG.error("CONSORT-O101 a listener of a distributed object failed; it still gets later events", failure);
        } catch (OutOfMemoryError again) {
            // The message is dropped, because the later events matter more.
        }
    }

    void execute(Runnable task) {
        tasks.add(task);
        serveQueue();
    }

    void executeAll(List<Runnable> more) {
        tasks.addAll(more);
        serveQueue();
    }

    /**
     * Returns true if all usual threads are busy and tasks are queued. A task that has more work should then yield its
     * thread.
     */
    boolean isContended() {
        return workerCount() >= usualThreads && !tasks.isEmpty();
    }

    /** Returns a trigger that runs a task on one thread at a time. Triggers during a run cause one more run. */
    Runnable serial(Runnable task) {
        AtomicLong triggers = new AtomicLong();
        return () -> {
            if (triggers.getAndIncrement() == 0) {
                queueRun(task, triggers);
                serveQueue();
            }
        };
    }

    private void queueRun(Runnable task, AtomicLong triggers) {
        try {
            tasks.add(() -> runSerially(task, triggers));
        } catch (OutOfMemoryError e) {
            // No run is queued, so the next trigger must queue one.
            triggers.set(0);
            throw e;
        }
    }

    private void runSerially(Runnable task, AtomicLong triggers) {
        long seen = triggers.get();
        call(task);
        if (triggers.addAndGet(-seen) > 0) {
            // This worker returns to the queue next, so no other has to be started.
            queueRun(task, triggers);
        }
    }

    private int workerCount() {
        return workers.get() % STARTING;
    }

    private void serveQueue() {
        while (!tasks.isEmpty()) {
            int now = workers.get();
            if (now % STARTING >= usualThreads) {
                watch();
                return;
            } else if (now >= STARTING) {
                return;
            } else if (workers.compareAndSet(now, now + 1 + STARTING)) {
                startWorker();
                return;
            }
        }
    }

    /** Starts a worker that has been counted. Returns false if the JVM has no thread for it. */
    private boolean startWorker() {
        try {
            threads.execute(this::work);
            return true;
        } catch (OutOfMemoryError noThread) {
            workers.addAndGet(-1 - STARTING);
            watch();
            return false;
        }
    }

    private void work() {
        workers.addAndGet(-STARTING);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            try {
                CURRENT.set(this);
                serveQueue();
            } catch (OutOfMemoryError e) {
                // The task has left the queue, so it must run. This worker serves the others afterwards.
            }
            call(task);
            ended.incrementAndGet();
        }
        workers.decrementAndGet();
        serveQueue();
    }

    private void watch() {
        if (isWatching.compareAndSet(false, true)) {
            long before = ended.get();
            try {
                timer.accept(() -> check(before));
            } catch (OutOfMemoryError e) {
                isWatching.set(false);
                throw e;
            }
        }
    }

    private void check(long endedBefore) {
        for (int i = 0; i < THREADS / 2 && ended.get() - endedBefore < MIN_CALLS && !tasks.isEmpty(); i++) {
            if (!addExtraWorker() && !hasWarned.getAndSet(true)) {
                LOG.warn(
                        "CONSORT-O107 {} listeners of distributed objects are blocked, and the others wait for a thread",
                        workerCount());
            }
        }
        isWatching.set(false);
        serveQueue();
    }

    private boolean addExtraWorker() {
        int before = workers.getAndUpdate(now -> now % STARTING < MAX_THREADS ? now + 1 + STARTING : now);
        return before % STARTING < MAX_THREADS && startWorker();
    }
}
