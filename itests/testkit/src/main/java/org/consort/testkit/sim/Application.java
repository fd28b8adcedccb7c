package org.consort.testkit.sim;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.ModelFactory;

/**
 * Test code that runs in each process of a {@link ClusterSim}, whether or not the process is currently a member of the
 * group.
 */
@FunctionalInterface
public interface Application {

    /** Called when a node's process has started, before it has joined the group. */
    void started(Process process);

    /**
     * Returns additional models for the process that this node is about to start. Different nodes may get different
     * versions.
     */
    default List<ModelFactory> models(String node) {
        return List.of();
    }

    /**
     * Returns the group's settings for the process that this node is about to start, given the settings from the plan.
     */
    default GroupSettings settings(String node, GroupSettings planned) {
        return planned;
    }

    /**
     * Returns true if a node is allowed to leave the group permanently for this reason. Otherwise, leaving for this
     * reason fails the run.
     */
    default boolean mayStop(String why) {
        return false;
    }

    /**
     * Returns true if the test deliberately makes a protocol throw exceptions. Otherwise, every such exception is a
     * violation.
     */
    default boolean injectsProtocolFailures() {
        return false;
    }

    /** Called when all nodes have joined the group. The times in the schedule are relative to this moment. */
    default void bootstrapped(VirtualClock clock) {}

    /** Called when the files of a stopped node have been deleted or replaced. */
    default void lostFiles(String node) {}

    /** Called just before the simulated operator removes this node's log, because the group has rejected that log. */
    default void movesLogAway(String node) {}

    /**
     * The outcome of a request that the schedule's load generated.
     *
     * @param isRead true for a read, false for a submission
     * @param askedNanos the time at which the request was made; like {@code nowNanos}, it is on the simulator's clock
     */
    record Answer(String node, boolean isRead, Outcome<?> outcome, long askedNanos, long nowNanos) {}

    /** Called when a request that the schedule's load generated has completed. */
    default void answered(Answer answer) {}

    /** Called with the outcome of a {@link Fault.Force}. */
    default void forced(Outcome<?> outcome) {}

    /** Returns the maximum heap size of the process that this node is about to start. */
    default long heapBytes(String node) {
        return MemoryShare.NOMINAL_HEAP_BYTES;
    }

    /**
     * Returns true if the test itself chooses the voters of a durable group. Otherwise, a simulated operator makes
     * every member a voter.
     */
    default boolean changesVoters() {
        return false;
    }

    /** Called when all faults have ended. */
    default void healed() {}

    /**
     * Returns true if the application is ready for the run to end. Once the nodes are quiescent, the simulator polls
     * this method for up to a minute of virtual time.
     */
    default boolean isQuiescent() {
        return true;
    }

    /** A process, with one thread for the application. The thread pauses and dies with the process. */
    final class Process {

        private final SimNode node;
        private final ClusterFaultInjector injector;
        private final SimThread thread;

        Process(SimNode node, ClusterFaultInjector injector) {
            this.node = node;
            this.injector = injector;
            this.thread = node.process().simThread(() -> {});
        }

        /** The name of the node. */
        public String name() {
            return node.process().name();
        }

        /** The node's group. */
        public Group group() {
            return node.group();
        }

        /** Copies of the files in the node's log directory, by name. */
        public Map<String, byte[]> files() {
            return node.disk().content();
        }

        /** Returns true until the process dies. */
        public boolean runs() {
            return node.process().runs();
        }

        /** The simulator's time, which is the same for all processes. */
        public long nowNanos() {
            return node.process().context().clock.nowNanos();
        }

        /** Runs a task on the application's thread after the given delay. */
        public void after(long delayMillis, Runnable task) {
            thread.postAfter(delayMillis * VirtualClock.MILLI, task);
        }

        /** Kills this process, unless the run's fault phase has already ended. */
        public void kill(long restartMillis) {
            injector.inject(new Fault.Kill(name(), false, Fault.DiskFate.KEPT, restartMillis));
        }

        /**
         * Installs a model in this process, as a container would. The model is treated as the highest installed
         * version.
         */
        public void install(ModelFactory model) {
            node.modules().install(model);
        }

        /** Removes a model from this process. */
        public void uninstall(ModelFactory model) {
            node.modules().uninstall(model);
        }

        /** Adds a line to the trace, if tracing is enabled. */
        public void trace(Supplier<String> line) {
            SimContext context = node.process().context();
            context.trace.add(context.clock.nowNanos(), () -> name() + " " + line.get());
        }
    }
}
