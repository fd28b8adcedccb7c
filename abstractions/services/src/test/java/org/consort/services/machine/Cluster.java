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

/** Members with replicated services. A tick is half a second. */
final class Cluster extends ModelCluster<Cluster.Node> {

    private static final Map<Thread, String> ACTIVE = new ConcurrentHashMap<>();

    /** The models of the processes that are still running when their next incarnation begins. */
    private final Map<String, Model> running = new HashMap<>();

    private final Map<MemberId, ConcurrentMap<String, Object>> shared = new HashMap<>();
    private final InitialFields.Cache initialFields = new InitialFields.Cache();

    /** The share of the budget that all members have for the services. */
    long stateLimitBytes = MemoryBudget.NOMINAL.stateLimitBytes();

    /** The voters that the group reports; empty for a group in memory. The cluster orders entries without them. */
    List<VoterId> voters = List.of();

    private final MemoryBudget budget = new MemoryBudget() {
        @Override
        public long stateLimitBytes() {
            return stateLimitBytes;
        }
    };

    Cluster(int members) {
        super(members);
        start();
    }

    /** All nodes keep running, and replay the whole log under new incarnations. */
    void recover() {
        nodes.forEach(node -> running.put(node.member.name(), node.model));
        restart();
        settle();
    }

    /** An excluded node joins under this name, with the state of the first member. */
    void rejoin(Node excluded, String name) {
        running.put(name, excluded.model);
        join();
        settle();
    }

    /** Lets time pass for everything except the worker threads of one member, as if its object were hanging. */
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
        Model model = new ServicesModel(group, algorithms(), ACTIVE, initialFields);
        model.attach(shared.computeIfAbsent(member.id(), id -> new ConcurrentHashMap<>()));
        return model;
    }

    private static Map<String, ReplicationAlgorithm> algorithms() {
        Map<String, ReplicationAlgorithm> algorithms = new TreeMap<>();
        ServiceLoader.load(ReplicationAlgorithm.class).forEach(each -> algorithms.put(each.name(), each));
        return algorithms;
    }

    /** One member. */
    final class Node extends ClusterNode<ServicesStateMachine> {

        Node(Member member) {
            super(
                    Cluster.this,
                    member,
                    group ->
                            Optional.ofNullable(running.remove(member.name())).orElseGet(() -> newModel(group, member)),
                    ServicesStateMachine.class);
        }

        /** Runs the tasks of the group's thread and of the workers. */
        void settleWithoutCallbacks() {
            while (!tasks().isEmpty() || !work().isEmpty()) {
                (tasks().isEmpty() ? work() : tasks()).remove(0).run();
            }
        }

        /** The kinds of the conditions that are raised here. */
        List<Kind> kinds() {
            return conditions().values().stream().map(Group.Condition::kind).toList();
        }

        /** The messages of the conditions that are raised here. */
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
