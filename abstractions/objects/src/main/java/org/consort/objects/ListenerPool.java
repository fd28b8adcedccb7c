package org.consort.objects;

import java.util.List;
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
    /** Sends asynchronous writes. It runs no listeners, because listeners may wait for the writes. */
    static final ListenerPool WRITERS = new ListenerPool("consort-objects-writer", THREADS);
    /** Wakes the threads that wait for a read, which must not depend on the application's callbacks. */
    static final ListenerPool READERS = new ListenerPool("consort-objects-reader", THREADS);
    /** Completes the futures of asynchronous writes, and so runs their stages. */
    static final ListenerPool COMPLETIONS = new ListenerPool("consort-objects-completion", THREADS);

    private static final Logger LOG = PlainTextLogger.of(ListenerPool.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final int usualThreads;
    private final Executor threads;
    private final Consumer<Runnable> timer;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger workers = new AtomicInteger();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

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

    /**
     * Runs tasks that are usually brief. They share one thread, and get more threads only if some are still queued at
     * the next check.
     */
    void executeAll(List<Runnable> brief) {
        tasks.addAll(brief);
        serveQueue();
        watch();
    }

    /**
     * Returns true if all usual threads are busy and tasks are queued. A task that has more work should then yield its
     * thread.
     */
    boolean isContended() {
        return workers.get() >= usualThreads && !tasks.isEmpty();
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
            // Queue the next run without starting a worker. This worker will take it, unless it blocks in another task
            // first, which the stall check detects.
            queueRun(task, triggers);
            watch();
        }
    }

    private void serveQueue() {
        if (!tasks.isEmpty() && !addWorker(usualThreads)) {
            watch();
        }
    }

    private boolean addWorker(int limit) {
        if (workers.getAndUpdate(count -> count < limit ? count + 1 : count) >= limit) {
            return false;
        }
        try {
            threads.execute(this::work);
            return true;
        } catch (OutOfMemoryError noThread) {
            workers.decrementAndGet();
            return false;
        }
    }

    private void work() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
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
        // First grow to the usual number of threads, because tasks that were expected to be brief may be slow.
        for (int i = 0; i < THREADS && !tasks.isEmpty(); i++) {
            addWorker(usualThreads);
        }
        for (int i = 0; i < THREADS / 2 && ended.get() - endedBefore < MIN_CALLS && !tasks.isEmpty(); i++) {
            if (!addWorker(MAX_THREADS) && !hasWarned.getAndSet(true)) {
                LOG.warn(
                        "CONSORT-O107 {} listeners of distributed objects are blocked, and the others wait for a thread",
                        workers.get());
            }
        }
        isWatching.set(false);
        serveQueue();
        if (!tasks.isEmpty()) {
            // Schedule another check, because one more worker may not be enough for all queued tasks.
            watch();
        }
    }
}
