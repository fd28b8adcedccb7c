package org.consort.host.base.network;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.spi.transport.GroupThread;

/**
 * Runs tasks in order on the thread of a channel. This is the only place where the host's tasks wait, so they keep
 * their order when the thread changes: when the member moves to another channel, or when the transport is replaced and
 * there is no thread for a while. A member is never on two threads at once: the old thread runs no task after the
 * change, and everything that it did before happens before what the new thread does.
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

    /** @param runner runs each task; an exception that it lets through ends the turn and reaches the transport */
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

    /** The thread as a channel, if its transport can be replaced. */
    public Optional<UpdatableChannel> channel() {
        return thread instanceof UpdatableChannel channel ? Optional.of(channel) : Optional.empty();
    }

    /** True if the member is on this thread now. */
    public boolean isOn(GroupThread that) {
        return thread == that;
    }

    /**
     * Runs a task soon, after those given before. Any thread.
     *
     * @throws RejectedExecutionException if the transport that the thread belongs to is closed
     */
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    /** Schedules a turn. Any thread. */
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

    /** Stops early if a task moves or pauses the member. */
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

    /** Requests a deadline; it replaces the previous one. */
    public void wakeAt(long nanos) {
        thread.wakeAt(nanos);
    }

    /**
     * Runs this after each turn from now on: the channel of this thread does nothing for the member except run its
     * tasks.
     */
    public void endTurnsWith(Runnable end) {
        turnEnd = end;
    }

    /**
     * Runs all waiting tasks, then this one: what was handed over as a task comes before what is passed on directly
     * from now on.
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
     * Runs the tasks that wait now. Returns false if the member has lost its thread, because the transport is being
     * replaced.
     */
    boolean runWaiting() {
        run(tasks.size());
        return thread.isCurrent();
    }

    /**
     * Moves the member to another thread. This has to be the last thing that it does on the current one.
     *
     * @param arrival runs there, after all waiting tasks
     * @throws RejectedExecutionException if the new thread takes no tasks; then nothing has changed
     */
    public void moveTo(GroupThread next, Runnable arrival) {
        GroupThread before = thread;
        Runnable arriving = () -> drainThenRun(arrival);
        tasks.add(arriving);
        follow(next);
        thread = next;
        try {
            // Even if a turn is scheduled: one on the old thread may never run.
            next.execute(turn);
        } catch (RejectedExecutionException e) {
            thread = before;
            tasks.remove(arriving);
            throw e;
        }
    }
}
