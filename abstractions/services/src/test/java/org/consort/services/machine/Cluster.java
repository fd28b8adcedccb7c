package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.VoterId;
import org.consort.service.Services;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.Model;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;

/** A test cluster whose members run replicated services. One tick is 500 ms. */
final class Cluster extends ModelCluster<Cluster.Node> {

    private static final Map<Thread, String> ACTIVE = new ConcurrentHashMap<>();

    /** By node name, the models of nodes whose process keeps running. The node's next incarnation reuses its model. */
    private final Map<String, Model> running = new HashMap<>();

    private final Map<MemberId, ConcurrentMap<String, Object>> shared = new HashMap<>();

    /** The memory budget for service state at each member. */
    long stateLimitBytes = MemoryBudget.NOMINAL.stateLimitBytes();

    /**
     * The voters that the group's status reports, or empty for an in-memory group. The test cluster ignores the voters
     * when it orders entries.
     */
    List<VoterId> voters = List.of();

    private final MemoryBudget budget = new MemoryBudget() {
        @Override
        public long stateLimitBytes() {
            return stateLimitBytes;
        }
    };

    private int level;

    Cluster(int members) {
        this(members, Levels.LATEST);
    }

    Cluster(int members, int level) {
        super(members);
        this.level = level;
        start();
    }

    void raiseLevel() {
        level = Levels.LATEST;
        nodes.forEach(node -> node.machine.levelChanged(level));
    }

    /**
     * Simulates a recovery of the group: all node processes keep running, and replay the whole log as new incarnations.
     */
    void recover() {
        nodes.forEach(node -> running.put(node.member.name(), node.model));
        restart();
        settle();
    }

    /**
     * Rejoins an excluded node under the given name. The node keeps its model and receives the first member's state.
     */
    void rejoin(Node excluded, String name) {
        running.put(name, excluded.model);
        join();
        settle();
    }

    /**
     * Advances time by the given number of ticks, but does not run the worker threads of one member. This simulates a
     * service object that hangs.
     */
    void tickWithoutWorkers(int node, int ticks) {
        Node stuck = nodes.get(node);
        for (int tick = 0; tick < ticks; tick++) {
            nodes.forEach(Node::fireTimers);
            do {
                nodes.stream().filter(each -> each != stuck).forEach(Node::settle);
                while (!stuck.tasks().isEmpty()) {
                    stuck.tasks().remove(0).run();
                }
            } while (orderNext());
        }
    }

    /** Replaces a node's process by a new one with the same name, which gets the state that the node had. */
    void crashAndRestart(int node) {
        Node old = nodes.get(node);
        MemberId id = new MemberId(old.member.name(), old.member.id().incarnation() + 1);
        Node next = prepare(node, id);
        old.stop();
        old.settle();
        nodes.set(node, next);
        changeView();
        settle();
    }

    /** Stops a node gracefully. */
    void leave(int node) {
        settled(nodes.get(node).machine.prepareToLeave());
        crash(node);
    }

    /** Settles the cluster, and returns the exception with which a future has failed by then. */
    Throwable failure(CompletableFuture<?> future) {
        return assertThrows(CompletionException.class, () -> settled(future)).getCause();
    }

    Services at(int node) {
        return (Services) nodes.get(node).model.api();
    }

    @Override
    protected Node newNode(Member member) {
        return new Node(member);
    }

    private Model newModel(Group group, Member member) {
        Model model = new ServicesModel(group, algorithms(), ACTIVE);
        model.attach(shared.computeIfAbsent(member.id(), id -> new ConcurrentHashMap<>()));
        return model;
    }

    private static Map<String, ReplicationAlgorithm> algorithms() {
        Map<String, ReplicationAlgorithm> algorithms = new TreeMap<>();
        ServiceLoader.load(ReplicationAlgorithm.class).forEach(each -> algorithms.put(each.name(), each));
        return algorithms;
    }

    /** One member of the cluster, with its services model. */
    final class Node extends ClusterNode<ServicesStateMachine> {

        Node(Member member) {
            super(
                    Cluster.this,
                    member,
                    group ->
                            Optional.ofNullable(running.remove(member.name())).orElseGet(() -> newModel(group, member)),
                    ServicesStateMachine.class);
            machine.levelChanged(level);
        }

        /** Runs the queued tasks of the group's thread and of the workers, but not the callbacks. */
        void settleWithoutCallbacks() {
            while (!tasks().isEmpty() || !work().isEmpty()) {
                (tasks().isEmpty() ? work() : tasks()).remove(0).run();
            }
        }

        /** Returns the kinds of the conditions that this member currently reports. */
        List<Kind> kinds() {
            return conditions().values().stream().map(Group.Condition::kind).toList();
        }

        /** Returns the text of the conditions that this member currently reports. */
        String messages() {
            return conditions().values().toString();
        }

        @Override
        public MemoryBudget memory() {
            return budget;
        }

        @Override
        public Group group() {
            Group group = super.group();
            return voters.isEmpty()
                    ? group
                    : (Group) Proxy.newProxyInstance(
                            Group.class.getClassLoader(),
                            new Class<?>[] {Group.class},
                            (self, method, arguments) -> method.getName().equals("status")
                                    ? withVoters(group.status())
                                    : method.invoke(group, arguments));
        }

        private Group.Status withVoters(Group.Status status) {
            return new Group.Status(
                    status.state(),
                    status.view(),
                    status.leader(),
                    voters,
                    List.of(),
                    status.versions(),
                    status.conditions(),
                    status.hasLastCopy(),
                    status.rescueFiles(),
                    status.suspicionTimeout(),
                    status.threadSilence());
        }

        Services services() {
            return (Services) model.api();
        }
    }
}
