package org.consort.testkit.sim;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.ModelFactory;

/** Code of a test that runs in the processes of a {@link ClusterSim}, whether or not they are in the group. */
@FunctionalInterface
public interface Application {

    /** A node's process has started. It has not joined yet. */
    void started(Process process);

    /** Further models for the process that this node starts now. Nodes may get different versions. */
    default List<ModelFactory> models(String node) {
        return List.of();
    }

    /** The group's settings for the process that this node starts now, given the settings of the plan. */
    default GroupSettings settings(String node, GroupSettings planned) {
        return planned;
    }

    /** Whether a node may leave the group permanently for this reason. If not, that fails the run. */
    default boolean mayStop(String why) {
        return false;
    }

    /** Whether the test makes a protocol throw exceptions on purpose. Otherwise each one is a violation. */
    default boolean injectsProtocolFailures() {
        return false;
    }

    /** All nodes are in the group. The times of the schedule count from now. */
    default void bootstrapped(VirtualClock clock) {}

    /** The disk of a node that does not run was replaced. */
    default void lostFiles(String node) {}

    /** The operator is about to move away the log of this node, which the group refuses. */
    default void movesLogAway(String node) {}

    /**
     * A request of the schedule's load has its outcome.
     *
     * @param isRead false for a submission
     * @param askedNanos when it was made; like {@code nowNanos}, in the simulator's time
     */
    record Answer(String node, boolean isRead, Outcome<?> outcome, long askedNanos, long nowNanos) {}

    /** Called for each request of the schedule's load. */
    default void answered(Answer answer) {}

    /** A {@link Fault.Force} has its outcome. */
    default void forced(Outcome<?> outcome) {}

    /** The maximum heap of the process that this node starts now. */
    default long heapBytes(String node) {
        return MemoryShare.NOMINAL_HEAP_BYTES;
    }

    /**
     * Whether the test chooses the voters of a durable group. If not, a simulated operator gives every member a vote.
     */
    default boolean changesVoters() {
        return false;
    }

    /** All faults have ended. */
    default void healed() {}

    /**
     * Whether the run may end. Once the nodes are quiescent, the simulator asks repeatedly, for up to a minute of
     * virtual time.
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

        /** False once the process has died. */
        public boolean runs() {
            return node.process().runs();
        }

        /** The simulator's time, which is the same for all processes. */
        public long nowNanos() {
            return node.process().context().clock.nowNanos();
        }

        /** Runs a task on the application's thread. */
        public void after(long delayMillis, Runnable task) {
            thread.postAfter(delayMillis * VirtualClock.MILLI, task);
        }

        /** Kills this process, unless all faults have ended. */
        public void kill(long restartMillis) {
            injector.inject(new Fault.Kill(name(), false, Fault.DiskFate.KEPT, restartMillis));
        }

        /** Installs a model in this process, as a container would. It counts as the highest version. */
        public void install(ModelFactory model) {
            node.modules().install(model);
        }

        /** Removes a model from this process. */
        public void uninstall(ModelFactory model) {
            node.modules().uninstall(model);
        }

        /** Adds a line to the trace, if there is one. */
        public void trace(Supplier<String> line) {
            SimContext context = node.process().context();
            context.trace.add(context.clock.nowNanos(), () -> name() + " " + line.get());
        }
    }
}
