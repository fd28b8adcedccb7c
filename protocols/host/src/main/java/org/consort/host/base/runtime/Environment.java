package org.consort.host.base.runtime;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consort.Registration;

/**
 * Everything that the host needs from its environment, apart from the modules: threads, clocks, random numbers and
 * storage for files. A real node uses {@code JvmEnvironment}. The simulator has its own implementation, so that a run
 * can be replayed exactly.
 *
 * <p>A group's thread and clock are not provided here. They belong to the group's channel; see
 * {@code Channel.thread()}.
 */
public interface Environment {

    /** Runs tasks, never on the caller's thread and never within {@code execute}. */
    interface TaskExecutor extends Executor, AutoCloseable {
        /** Submits a task. Returns false if the executor is closed, in which case the task will not run. */
        boolean offer(Runnable task);

        @Override
        default void execute(Runnable task) {
            offer(task);
        }

        /** Rejects new tasks, and lets the submitted ones run. Does not wait. */
        @Override
        void close();
    }

    /**
     * Creates an executor that runs tasks one at a time, in the order of submission. The tasks may block. Executors
     * with the same role share their threads, which are named {@code consort-GROUP-ROLE}.
     */
    TaskExecutor executor(String group, String role);

    /**
     * Creates a pool with the given number of threads and the given prefix for their names. Its tasks may block, and
     * may run in any order.
     */
    TaskExecutor pool(String name, int threads);

    /**
     * Returns true if a task of an executor may block while it waits for another thread. That is not allowed in a
     * simulation, where one thread runs all tasks.
     */
    default boolean mayBlock() {
        return false;
    }

    /**
     * Returns true if a thread that calls a group may be blocked until there is room for its call. In a simulation,
     * that thread also runs the group.
     */
    default boolean mayBlockCallers() {
        return false;
    }

    /**
     * Runs a task on an unspecified thread after the given delay, unless the returned registration is closed first. If
     * the task runs out of memory, it runs again.
     */
    Registration after(long delayNanos, Runnable task);

    /**
     * Runs a check of real threads periodically, until the returned registration is closed. A simulation has no such
     * threads, and never runs it.
     */
    default Registration watch(long periodNanos, Runnable check) {
        return () -> {};
    }

    /** Starts threads for the tasks that are waiting because a full heap has ended their thread, or prevented it. */
    default void resumeTasks() {}

    /**
     * Runs a background task on a separate thread. No caller waits for the task, so an implementation may also never
     * run it.
     */
    default void runWhenIdle(Runnable task) {}

    /** Offers the invariants of a new member. A simulation checks them after each step; a real node ignores them. */
    default void watch(Invariants member) {}

    /** Waits until a future completes, or the time is up. Never throws. */
    void await(CompletableFuture<?> future, long limitNanos);

    /** Returns the total time for which garbage collection has paused this process so far, in nanoseconds. */
    default long collectionNanos() {
        return 0;
    }

    /** Returns the processor time that this process has used, in nanoseconds. Only differences are meaningful. */
    default long processorNanos() {
        return 0;
    }

    /** Returns the maximum heap size, from which the node derives its memory limits. */
    long heapBytes();

    /** Returns a random number. */
    long random();

    /**
     * Returns the time of a monotonic clock. Unlike the clock of a member's thread, it keeps running while a transport
     * is being replaced.
     */
    default long nanoTime() {
        return System.nanoTime();
    }

    /**
     * Returns the milliseconds since 1970. The value is used for identifiers that have to increase over time, and never
     * for timeouts.
     */
    long wallClockMillis();

    /** Returns an identifier that increases over time: {@link #wallClockMillis}, followed by 16 random bits. */
    default long timeBasedId() {
        return wallClockMillis() << 16 | random() & 0xffff;
    }

    /**
     * Resolves a host name to all its addresses, in the form in which a transport dials them. Bypasses the DNS cache of
     * this process. May block.
     *
     * @throws IOException if the name is unknown, or no name server answers
     */
    List<String> addressesOf(String host, String port) throws IOException;

    /** Opens the storage for the files of a group. The caller closes it when it has left the group. */
    Disk disk(String group);

    /**
     * Returns true if the node's files survive a restart of the node. If not, the node writes only durable logs and the
     * files that it needs while it runs.
     */
    boolean keepsFiles();

    /**
     * Returns the environment for a group that other machines can reach. Such a group must remember its members, so a
     * node that {@linkplain #keepsFiles keeps no files} uses a default directory for it.
     *
     * @throws java.io.UncheckedIOException if the node can't write to the directory
     */
    default Environment forExposedGroup() {
        return this;
    }

    /**
     * Returns the directory for this node's files, such as rescue files and the spools of state transfers. It is
     * created on demand.
     */
    DataDirectory dataDirectory();

    /** Returns the reporter that notifies the other members when this process ends. */
    CrashReporter crashReporter();

    /**
     * Returns the thread-safe map in which suspended groups store their state, by group name. The next node in this
     * process must get the same map, even if its classes were loaded anew.
     */
    Map<String, List<?>> suspendedGroups();
}
