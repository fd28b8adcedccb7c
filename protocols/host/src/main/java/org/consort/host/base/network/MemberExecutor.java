package org.consort.host.base.network;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.spi.transport.GroupThread;

/**
 * Runs a member's tasks in order on the thread of a channel. This is the only queue in which the host's tasks wait, so
 * they keep their order when the thread changes: when the member moves to another channel, or when the transport is
 * replaced and there is no thread for a while. A member never runs on two threads at once. The old thread runs no task
 * after the change, and everything that it did happens-before what the new thread does. The tasks run in batches, which
 * are called turns.
 *
 * <p>Each member has one executor. A {@link CrossThreadChannel} has another, for the member's calls to a channel on a
 * different thread.
 */
public final class MemberExecutor {

    private static final int TASKS_PER_TURN = 4096;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Runnable turn = this::turn;
    private final Consumer<Runnable> runner;
    private volatile GroupThread thread;
    private Runnable turnEnd = () -> {};

    /**
     * @param runner runs each task; an exception that it does not catch ends the turn and propagates to the transport
     */
    public MemberExecutor(GroupThread first, Consumer<Runnable> runner) {
        this.thread = first;
        this.runner = runner;
        follow(first);
    }

    private void follow(GroupThread on) {
        if (on instanceof UpdatableChannel channel) {
            channel.resumes(this);
        }
    }

    public long nowNanos() {
        return thread.nowNanos();
    }

    public boolean isCurrent() {
        return thread.isCurrent();
    }

    /**
     * Returns the channel that provides the current thread, if that channel's transport can be replaced by a bundle
     * update.
     */
    public Optional<UpdatableChannel> channel() {
        return thread instanceof UpdatableChannel channel ? Optional.of(channel) : Optional.empty();
    }

    /** Returns true if the member currently runs on the given thread. */
    public boolean isOn(GroupThread that) {
        return thread == that;
    }

    /**
     * Queues a task, which runs after all tasks that were queued earlier. May be called from any thread.
     *
     * @throws RejectedExecutionException if the transport that the thread belongs to is closed
     */
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    /** Schedules a turn on the member's thread, unless one is already scheduled. May be called from any thread. */
    public void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            GroupThread on = thread;
            try {
                on.execute(turn);
            } catch (RejectedExecutionException e) {
                woken.set(false);
                if (on == thread) {
                    throw e;
                }
                // The member has just moved. The new thread runs all waiting tasks, including this one.
            }
        }
    }

    /** Schedules a turn after the transport was replaced. A turn that was scheduled on the old thread may never run. */
    void resume(GroupThread reopened) {
        if (thread == reopened) {
            reopened.execute(turn);
        }
    }

    private void turn() {
        woken.set(false);
        if (!thread.isCurrent()) {
            wake();
            return;
        }
        try {
            run(TASKS_PER_TURN);
        } finally {
            if (!tasks.isEmpty()) {
                wake();
            }
        }
        if (thread.isCurrent()) {
            turnEnd.run();
        }
    }

    /**
     * Runs up to the given number of queued tasks. Stops early if a task moves the member to another thread or leaves
     * it without a thread.
     */
    private void run(int limit) {
        for (int i = 0; i < limit && thread.isCurrent(); i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            runner.accept(task);
        }
    }

    /** See {@link GroupThread#abandon}. */
    public void abandonThread() {
        thread.abandon();
    }

    /** Requests a deadline event at the given time, replacing the previous request. */
    public void wakeAt(long nanos) {
        thread.wakeAt(nanos);
    }

    /**
     * Sets an action that runs after each turn from now on. It is needed when the channel of this thread does nothing
     * for the member except run its tasks.
     */
    public void endTurnsWith(Runnable end) {
        turnEnd = end;
    }

    /**
     * Runs all queued tasks, and then the given action. Events that were handed over as tasks are thus processed before
     * any event that is passed on directly from now on.
     */
    public void drainThenRun(Runnable arrival) {
        if (runWaiting()) {
            turnEnd = () -> {};
            arrival.run();
        } else {
            execute(() -> drainThenRun(arrival));
        }
    }

    /**
     * Runs the tasks that are currently queued. Returns false if the member has lost its thread because the transport
     * is being replaced.
     */
    boolean runWaiting() {
        run(tasks.size());
        return thread.isCurrent();
    }

    /**
     * Moves the member to another thread. This must be the member's last action on the current thread.
     *
     * @param arrival runs on the new thread, after all queued tasks
     * @throws RejectedExecutionException if the new thread accepts no tasks; the member then stays on its current
     *     thread
     */
    public void moveTo(GroupThread next, Runnable arrival) {
        GroupThread before = thread;
        Runnable arriving = () -> drainThenRun(arrival);
        tasks.add(arriving);
        follow(next);
        thread = next;
        try {
            // Schedules a turn even if one is already scheduled, because a turn on the old thread may never run.
            next.execute(turn);
        } catch (RejectedExecutionException e) {
            thread = before;
            tasks.remove(arriving);
            throw e;
        }
    }
}
