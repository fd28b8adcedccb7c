package org.consort.host.base.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ThreadRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of one group's callbacks: one thread, in order, counted in bytes. When it holds more than its bound, the
 * group is asked to slow down; nothing in it is ever dropped. Thread-safe.
 */
public final class Callbacks {

    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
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

    /** Runs a task after those before; not if the group was left and closed. */
    public void execute(Runnable task) {
        execute(task, 0);
    }

    /** Runs a task that holds this many bytes. */
    public void execute(Runnable task, long bytes) {
        offer(task, bytes);
    }

    /** Runs a task that somebody waits for: after those before, or at once if the group was left and closed. */
    public void complete(Runnable task) {
        if (!offer(task, 0)) {
            task.run();
        }
    }

    /** Runs a task that holds this many bytes; false if the group was left and closed. */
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

    /** A future that is completed by these callbacks. */
    public <T> CompletableFuture<T> future() {
        return new CallbackFuture<>(waitCheck);
    }

    /** Throws if a callback calls it. Futures run it before they wait. */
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

    /** Whether a callback runs on this thread now. */
    public boolean isCurrentThread() {
        return Thread.currentThread().equals(runner);
    }

    /**
     * Logs where a callback is if it has been running for long, once for each callback. This finds the waits that
     * futures can't detect, such as one for {@link CompletableFuture#allOf}.
     *
     * @return whether it has logged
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

    /** True if more bytes are queued than the bound allows. */
    public boolean lag() {
        return queuedBytes.get() > limitBytes.getAsLong();
    }

    /** True if the queue holds less than half of the bound. */
    public boolean caughtUp() {
        return queuedBytes.get() <= limitBytes.getAsLong() / 2;
    }

    public long queuedBytes() {
        return queuedBytes.get();
    }

    public long queued() {
        return queued.get();
    }

    /** How many tasks have run: does not grow while one is stuck. */
    public long done() {
        return done.get();
    }

    public void close() {
        executor.close();
    }
}
