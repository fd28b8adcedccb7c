package org.consort.junit;

import static java.util.Objects.requireNonNull;
import static org.consort.junit.InProcessNetwork.TIMEOUT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NodeSettings;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.internal.FileTrees;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a group inside the test's JVM, and injects faults. Works with JUnit 5 and 6.
 *
 * <pre>{@code
 * @RegisterExtension
 * final ConsortExtension consort = ConsortExtension.withMembers(3);
 *
 * @Test
 * void survives_a_crash() {
 *     consort.kill("a");
 *     consort.awaitView("b", "c");
 *     consort.group("b").submit(ByteBuffer.allocate(1)).join();
 * }
 * }</pre>
 *
 * <p>An instance field gives each test a new group. A static field, or the lifecycle {@code PER_CLASS}, gives all tests
 * of the class the same group, with the faults that earlier tests have left. The nodes run the real host, protocols and
 * models, in real time, with all models on the class path. Only the network is replaced, so they open no ports.
 *
 * <p>Call the methods from one thread at a time, and not from a callback of the group. {@link #group} and
 * {@link #groups} may be called from many threads while no node starts or ends. Methods throw
 * {@link IllegalArgumentException} if no running node has the given name. Methods that wait throw
 * {@link AssertionError} after 30 seconds, with the state of every node.
 */
public final class ConsortExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    /**
     * The interval at which a wait rechecks its condition without an event, because a blocked callback thread reports
     * no events.
     */
    private static final long RECHECK_MILLIS = 50;

    private final List<String> bootstrapNodes;
    private final UnaryOperator<GroupSettings> customizer;
    private final List<ModelFactory> models;
    private final Map<String, TestNode> nodes = new LinkedHashMap<>();
    private final Semaphore events = new Semaphore(0);
    private @Nullable Run run;

    /**
     * The resources of one running group.
     *
     * @param owner the ID of the test or class for which the group runs
     */
    private record Run(String owner, InProcessNetwork network, Path directory) {}

    private record TestNode(
            ConsortNode node, Group group, InProcessTransport transport, InProcessCrashReporter crashReporter) {}

    private ConsortExtension(
            List<String> bootstrapNodes, UnaryOperator<GroupSettings> customizer, List<ModelFactory> models) {
        this.bootstrapNodes = bootstrapNodes;
        this.customizer = customizer;
        this.models = models;
    }

    /**
     * Returns an extension whose members are named {@code a}, {@code b}, {@code c} and so on. They join in this order,
     * so {@code a} is the oldest.
     *
     * @param count from 1 to 26
     */
    public static ConsortExtension withMembers(int count) {
        if (count < 1 || count > 26) {
            throw new IllegalArgumentException("invalid number of members " + count + ": use 1 to 26");
        }
        List<String> names = IntStream.range(0, count)
                .mapToObj(i -> Character.toString('a' + i))
                .toList();
        return new ConsortExtension(names, settings -> settings, List.of());
    }

    /**
     * Returns a copy that changes the group's settings, for example {@code settings -> settings.protocol("quorum")}.
     * The function must keep the transport and the seeds. Security levels are not supported.
     */
    public ConsortExtension settings(UnaryOperator<GroupSettings> change) {
        requireNonNull(change, "change");
        return new ConsortExtension(bootstrapNodes, settings -> change.apply(customizer.apply(settings)), models);
    }

    /** Returns a copy whose members also have these models, in addition to those on the class path. */
    public ConsortExtension models(ModelFactory... own) {
        return new ConsortExtension(
                bootstrapNodes,
                customizer,
                Stream.concat(models.stream(), Stream.of(own)).toList());
    }

    /** Returns the group as seen by the running node with this name. */
    public Group group(String name) {
        return node(name).group();
    }

    /** The groups of all running nodes, in the order in which they were started. */
    public List<Group> groups() {
        return nodes.values().stream().map(TestNode::group).toList();
    }

    /**
     * Starts a new node, or restarts one that was killed or stopped. A restarted node keeps its files, but loses
     * everything that was in its memory. Returns without waiting for the node to join; see {@link #awaitView}.
     *
     * @throws IllegalArgumentException if a node of this name is running
     */
    public Group start(String name) {
        if (nodes.containsKey(name)) {
            throw new IllegalArgumentException("node '" + name + "' is already running: kill or stop it first");
        }
        NodeSettings settings = NodeSettings.named(name);
        InProcessTransport transport = new InProcessTransport(network(), name);
        InProcessCrashReporter reporter = new InProcessCrashReporter(network(), transport);
        network().change(() -> network().add(transport));
        ConsortNode node = ConsortNode.open(
                settings,
                new HostModules(List.of(transport), load(ProtocolFactory.class), load(ModelFactory.class)),
                new JvmEnvironment(name, run().directory().resolve("node-" + name), true, reporter));
        try {
            Group group = node.join(groupSettings(), models.toArray(ModelFactory[]::new));
            group.listen(new Events());
            nodes.put(name, new TestNode(node, group, transport, reporter));
            return group;
        } catch (RuntimeException e) {
            node.close();
            transport.close();
            throw e;
        }
    }

    private GroupSettings groupSettings() {
        // Running nodes are seeds too, since all bootstrap nodes may be gone.
        String[] seeds = Stream.concat(bootstrapNodes.stream(), nodes.keySet().stream())
                .distinct()
                .toArray(String[]::new);
        return customizer.apply(GroupSettings.named("test")
                .transport(InProcessTransport.TYPE)
                .seeds(seeds)
                .with("bootstrap.delay.ms", "0"));
    }

    /** Stops a node gracefully. Waits until the node has left the group, or has given up trying to leave. */
    public void stop(String name) {
        resume(name);
        node(name).node().close();
        nodes.remove(name);
    }

    /**
     * Terminates a node as {@code kill -9} does. The other members detect the crash at once. The node's group ends in
     * the state {@link Group.State#LEFT}, and its pending requests fail. The application's own threads keep running.
     */
    public void kill(String name) {
        TestNode victim = node(name);
        network().change(() -> {
            victim.transport().kill();
            victim.crashReporter().sendAll();
        });
        victim.node().halt();
        nodes.remove(name);
    }

    /**
     * Freezes a node until {@link #resume}, as a long garbage collection does. Its links stay open, and its requests
     * wait. The other members exclude it after {@code suspicion.timeout.ms}. Only the group's thread stops: the
     * application's threads keep running, and so do the timers of its grants.
     */
    public void pause(String name) {
        network().change(node(name).transport()::pause);
    }

    /** Lets a paused node continue. If it was excluded, it rejoins. */
    public void resume(String name) {
        network().change(node(name).transport()::resume);
    }

    /** Partitions these nodes from all other nodes until {@link #heal}. The given nodes can still reach each other. */
    public void cut(String... names) {
        Arrays.stream(names).forEach(this::node);
        Set<String> side = Set.copyOf(List.of(names));
        network().change(() -> network().cut((one, other) -> side.contains(one) && !side.contains(other)));
    }

    /** Cuts only the link between two nodes, in both directions, until {@link #heal}. */
    public void cutLink(String one, String other) {
        Stream.of(one, other).forEach(this::node);
        network().change(() -> network().cut((from, to) -> from.equals(one) && to.equals(other)));
    }

    /** Restores all links that were cut. Excluded nodes then rejoin. */
    public void heal() {
        network().change(network()::heal);
    }

    /**
     * Waits until these nodes are active in one view that has no other members. Returns that view.
     *
     * <p>Directly after {@link #pause} or {@link #cut}, the old view still meets this condition. Wait for the smaller
     * view first.
     */
    public View awaitView(String... names) {
        if (names.length == 0) {
            throw new IllegalArgumentException("a view has at least one member: name the expected members");
        }
        List<Group> members = Arrays.stream(names).map(this::group).toList();
        await("a view of " + List.of(names), () -> members.stream().allMatch(group -> isInViewOf(group, members)));
        return members.get(0).view();
    }

    private static boolean isInViewOf(Group group, List<Group> members) {
        Set<MemberId> expected = members.stream().map(Group::self).collect(Collectors.toSet());
        return group.state() == Group.State.ACTIVE
                && group.view().members().stream()
                        .map(Member::id)
                        .collect(Collectors.toSet())
                        .equals(expected);
    }

    /** Waits until a node is in this state. */
    public void awaitState(String name, Group.State state) {
        Group group = group(name);
        await("'" + name + "' to be " + state, () -> group.state() == state);
    }

    private void await(String what, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (!condition.getAsBoolean()) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new AssertionError("waited " + TIMEOUT.toSeconds() + " s for " + what + states());
                }
                events.tryAcquire(Math.max(1, events.availablePermits()), RECHECK_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + what + states(), e);
        }
    }

    private String states() {
        return groups().stream()
                .map(group -> "\n  " + group.self() + " " + group.state() + " "
                        + (group.state() == Group.State.ACTIVE ? group.view().members() : group.stateDetail()))
                .collect(Collectors.joining());
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        beforeEach(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (run != null) {
            if (!context.getUniqueId().startsWith(run.owner() + "/")) {
                throw new IllegalStateException("this extension is in use by " + run.owner()
                        + ": tests that run in parallel need an instance field, or a static field of their own class");
            }
            return;
        }
        run = new Run(context.getUniqueId(), new InProcessNetwork(), Files.createTempDirectory("consort-junit"));
        for (String name : bootstrapNodes) {
            start(name);
            // Wait for each join, so that the nodes join in order. With static members, wait only after the last node
            // has started, because a durable group bootstraps only when all its configured members are running.
            if (nodes.size() == bootstrapNodes.size()
                    || !groupSettings().settings().containsKey("static.members")) {
                awaitView(nodes.keySet().toArray(String[]::new));
            }
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        Run ending = run;
        if (ending == null || !ending.owner().equals(context.getUniqueId())) {
            return;
        }
        try (InProcessNetwork network = ending.network()) {
            // Disconnect all nodes at once, so that no surviving node starts a view change.
            network.change(() -> nodes.values().forEach(node -> node.transport().kill()));
            nodes.values().forEach(node -> node.node().halt());
        } finally {
            nodes.clear();
            run = null;
            delete(ending.directory());
        }
    }

    /**
     * Deletes the directory, with retries, because a halted node may still be finishing one last task that creates or
     * deletes a file.
     */
    private static void delete(Path directory) throws IOException {
        for (int attempt = 1; Files.exists(directory); attempt++) {
            try {
                FileTrees.delete(directory);
            } catch (DirectoryNotEmptyException | UncheckedIOException e) {
                if (attempt == 10) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        afterEach(context);
    }

    private Run run() {
        if (run == null) {
            throw new IllegalStateException(
                    "the group is not running: put this extension into a field with @RegisterExtension, and use it"
                            + " in tests and their lifecycle methods, not in field initializers");
        }
        return run;
    }

    private InProcessNetwork network() {
        return run().network();
    }

    private TestNode node(String name) {
        run();
        TestNode node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException(
                    "no node '" + name + "' is running; the running nodes are " + nodes.keySet());
        }
        return node;
    }

    private static <T> List<T> load(Class<T> type) {
        List<T> found = new ArrayList<>();
        ServiceLoader.load(type).forEach(found::add);
        return found;
    }

    /** Wakes the thread that waits for a view or a state. */
    private final class Events implements GroupListener {

        @Override
        public boolean wantsMessages() {
            return false;
        }

        @Override
        public void onView(View view) {
            events.release();
        }

        @Override
        public void onState(Group.State state, String why) {
            events.release();
        }
    }
}
