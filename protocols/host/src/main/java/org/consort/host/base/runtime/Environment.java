package org.consort.host.base.runtime;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consort.Registration;

/**
 * Everything that the host needs from its environment, apart from the modules: threads, clocks, random numbers and a
 * place for files. The simulator has another implementation than the JVM, so that a run can be replayed exactly.
 *
 * <p>The thread and the clock of a group are not here: they belong to its channel, {@code Channel.thread()}.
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
     * Runs tasks one at a time, in the order given. They may block. Executors of the same role share threads, named
     * {@code consort-GROUP-ROLE}.
     */
    TaskExecutor executor(String group, String role);

    /** A pool of this many threads, with this name prefix: tasks may block and overtake each other. */
    TaskExecutor pool(String name, int threads);

    /**
     * Whether a task of an executor may wait for another thread. It may not in a simulation, where one thread runs all
     * tasks.
     */
    default boolean mayBlock() {
        return false;
    }

    /** Runs a task on an unspecified thread after this time, unless the registration is closed before. */
    Registration after(long delayNanos, Runnable task);

    /** Runs a task that nobody waits for on a separate thread. Never running it is correct, too. */
    default void runWhenIdle(Runnable task) {}

    /** Waits until a future completes, or the time is up. Never throws. */
    void await(CompletableFuture<?> future, long limitNanos);

    /** For how long garbage collection has stopped this process so far, in nanoseconds. */
    default long collectionNanos() {
        return 0;
    }

    /** The processor time that this process has used, in nanoseconds. Only differences are meaningful. */
    default long processorNanos() {
        return 0;
    }

    /** The maximum heap, from which the node derives its memory limits. */
    long heapBytes();

    /** A random number. */
    long random();

    /** A monotonic clock. Unlike that of a member's thread, it also runs while a transport is being replaced. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** Milliseconds since 1970: used for identities that have to grow, never for waiting. */
    long wallClockMillis();

    /** An identity that grows with time: {@link #wallClockMillis}, followed by 16 random bits. */
    default long timeBasedId() {
        return wallClockMillis() << 16 | random() & 0xffff;
    }

    /**
     * Resolves a host name to all its addresses, as a transport dials them. Uses no cache in this process. May block.
     *
     * @throws IOException if the name is unknown, or no name server answers
     */
    List<String> addressesOf(String host, String port) throws IOException;

    /**
     * Whether this is a loopback address at which no process listens. Unlike a dial, the check can't be misled by a
     * firewall. Does not block.
     */
    default boolean isVacant(String address) {
        return false;
    }

    /** Opens the storage for the files of a group. The caller closes it when it has left the group. */
    Disk disk(String group);

    /**
     * Whether the node finds its files again when it restarts. If not, it keeps only those that it needs while it runs,
     * and durable logs.
     */
    boolean keepsFiles();

    /** Where files of this node go: spools of state transfer, rescue files. Made when needed. */
    DataDirectory dataDirectory();

    /** Reports the end of this process to others. */
    CrashReporter crashReporter();

    /**
     * Where suspended groups leave their state, by name. The next node in this process has to get the same map, even if
     * its classes are new. Thread-safe.
     */
    Map<String, List<?>> suspendedGroups();
}
