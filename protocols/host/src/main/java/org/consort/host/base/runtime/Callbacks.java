package org.consort.host.base.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ThreadRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The queue that runs one group's callbacks, such as listener calls and completions of futures, in order on one thread
 * at a time. Its size is counted in bytes. When the size exceeds the limit, the group applies back pressure; no queued
 * callback is ever dropped. Thread-safe.
 */
public final class Callbacks {

    private static final Logger LOG = PlainTextLogger.of(Callbacks.class);
    private static final int TASK_BYTES = 128;
    private static final long BLOCKED_SECONDS = 10;

    private final TaskExecutor executor;
    private final String group;
    private final LongSupplier limitBytes;
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong queued = new AtomicLong();
    private final AtomicLong done = new AtomicLong();
    private final Runnable waitCheck = this::checkMayWait;
    private volatile @Nullable Thread runner;
    private long watchedTask = -1;
    private long watchedSinceNanos;
    private boolean warned;

    public Callbacks(String group, TaskExecutor executor, LongSupplier limitBytes) {
        this.group = group;
        this.executor = executor;
        this.limitBytes = limitBytes;
    }

    /** Queues a task behind the earlier tasks. The task is ignored if the group was left and this queue is closed. */
    public void execute(Runnable task) {
        execute(task, 0);
    }

    /** Queues a task that retains the given number of bytes, which count towards the limit. */
    public void execute(Runnable task, long bytes) {
        offer(task, bytes);
    }

    /**
     * Queues a task that must run because a caller is waiting for it. If the group was left and this queue is closed,
     * runs the task on the calling thread.
     */
    public void complete(Runnable task) {
        if (!offer(task, 0)) {
            task.run();
        }
    }

    /**
     * Queues a task that retains the given number of bytes. Returns false if the group was left and this queue is
     * closed.
     */
    public boolean offer(Runnable task, long bytes) {
        long cost = bytes + TASK_BYTES;
        queuedBytes.addAndGet(cost);
        queued.incrementAndGet();
        boolean taken = executor.offer(() -> run(task, cost));
        if (!taken) {
            queuedBytes.addAndGet(-cost);
            queued.decrementAndGet();
        }
        return taken;
    }

    /**
     * Creates a future that is to be completed by a callback. Waiting for it in a callback throws an exception instead
     * of deadlocking.
     */
    public <T> CompletableFuture<T> future() {
        return new CallbackFuture<>(waitCheck);
    }

    /**
     * Returns a check that throws an exception if it is run in a callback. Futures run it before they block, to detect
     * a deadlock.
     */
    public Runnable waitCheck() {
        return waitCheck;
    }

    private void checkMayWait() {
        if (isCurrentThread()) {
            throw new IllegalStateException("a callback of group '" + group
                    + "' called join() or get() on a future that completes on the same thread, so it would wait"
                    + " forever: use thenAccept or thenCompose, or wait on another thread");
        }
    }

    /** Returns true if the calling thread is currently running a callback of this group. */
    public boolean isCurrentThread() {
        return Thread.currentThread().equals(runner);
    }

    /**
     * Logs the stack trace of a callback that has been running for a long time, once per callback. This finds the
     * deadlocks that futures can't detect themselves, such as a wait for {@link CompletableFuture#allOf}.
     *
     * @return true if this call has logged a warning
     */
    public synchronized boolean warnIfBlocked(long nowNanos) {
        Thread thread = runner;
        long task = thread == null ? -1 : done.get();
        if (thread == null || task != watchedTask) {
            watchedTask = task;
            watchedSinceNanos = nowNanos;
            warned = false;
            return false;
        }
        if (warned || nowNanos - watchedSinceNanos < TimeUnit.SECONDS.toNanos(BLOCKED_SECONDS)) {
            return false;
        }
        warned = true;
        Throwable where = new Throwable("stack trace of the blocked callback");
        where.setStackTrace(thread.getStackTrace());
        LOG.warn(
                "CONSORT-H103 group={} a callback has been running for {} s, and the group's futures and listeners wait for it."
                        + " If it waits for a future, use thenAccept or thenCompose instead",
                group,
                BLOCKED_SECONDS,
                where);
        return true;
    }

    private void run(Runnable task, long cost) {
        try {
            runner = Thread.currentThread();
            ThreadRole.CALLBACK.run(task);
        } catch (Throwable e) {
            LOG.error("CONSORT-H101 group={} a callback failed; the group continues", group, e);
        } finally {
            runner = null;
            queuedBytes.addAndGet(-cost);
            queued.decrementAndGet();
            done.incrementAndGet();
        }
    }

    /** Returns true if the queued bytes exceed the limit. */
    public boolean lag() {
        return queuedBytes.get() > limitBytes.getAsLong();
    }

    /** Returns true if the queued bytes are at most half of the limit. */
    public boolean caughtUp() {
        return queuedBytes.get() <= limitBytes.getAsLong() / 2;
    }

    public long queuedBytes() {
        return queuedBytes.get();
    }

    public long queued() {
        return queued.get();
    }

    /** Returns how many tasks have finished. The number does not grow while a task is stuck. */
    public long done() {
        return done.get();
    }

    public void close() {
        executor.close();
    }
}
