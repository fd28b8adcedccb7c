package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.host.ConsortNode;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Frame;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.Transport;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.SimJvm;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;

/**
 * The nodes of a group with a {@link HistoryModel}, on the machines of a {@link SimSite}. Methods take the name of a
 * machine, which is also the name of its node unless the test chooses another. Machine {@code a} has the address
 * {@code sim-a}. Changes to the non-final fields apply to the nodes that are started afterwards.
 */
final class ScriptedCluster implements AutoCloseable {

    private static final long AWAIT_LIMIT_NANOS = 600_000 * MILLI;
    private static final long LATENCY_NANOS = MILLI / 10;
    private static final int ROOM = 1 << 20;

    final SimSite site = new SimSite(7, List.of(), List.of());

    /** The group of each running process, by machine name. */
    final Map<String, Group> groups = new TreeMap<>();

    GroupSettings settings;
    List<String> transports = List.of("sim");

    /** The protocols to install in addition to the ring and the quorum protocol. */
    List<ProtocolFactory> extraProtocols = List.of();

    /** The models to install in addition to the {@link HistoryModel}. */
    List<ModelFactory> extraModels = List.of();

    long heapBytes = MemoryShare.NOMINAL_HEAP_BYTES;
    boolean keepsFiles;

    private final String protocol;
    private final Map<String, SimJvm> jvms = new TreeMap<>();
    private final Map<String, ConsortNode> nodes = new TreeMap<>();

    ScriptedCluster(String protocol) {
        this.protocol = protocol;
        this.settings = GroupSettings.named("orders").protocol(protocol).transport("sim");
        seeds("a", "b", "c");
        resetLatency();
        site.drainClosedLinks();
    }

    /** Returns a factory for the protocol under test. */
    ProtocolFactory factory() {
        return protocol.equals(RingFactory.TYPE) ? new RingFactory() : new QuorumFactory();
    }

    /** Returns a stack with the protocol under test and its default settings. */
    ProtocolStack stack() {
        return ProtocolStack.of(protocol);
    }

    /** Returns a stack with the protocol under test and a small window, so that it differs from the default stack. */
    ProtocolStack narrowStack() {
        return stack().with("window.bytes", "4096");
    }

    /** Restores a backup on a machine, as {@code consort restore} does. */
    void restore(String name, Path backup) throws IOException {
        machine(name).restore(Files.readAllBytes(backup));
    }

    void seeds(String... machines) {
        settings = settings.seeds(
                Stream.of(machines).map(each -> machine(each).address()).toArray(String[]::new));
    }

    /** Encrypts all links with a key that is derived from this word. */
    void secret(String word) {
        try {
            Path file = machine(word).dataDirectory().resolveSibling(word + ".secrets");
            Files.writeString(file, "key = " + word.repeat(32));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            settings = settings.with("security", "encrypted").with("security.secrets", file.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- processes

    /** Starts a node and makes it join the group. */
    Group start(String name) {
        return start(name, name);
    }

    /** Starts a node on a machine whose name may differ from the node's name. */
    Group start(String name, String machine) {
        SimJvm jvm = machine(machine).launch(new SimJvm.Options(heapBytes, keepsFiles));
        Stream.of(
                        List.of(new RingFactory(), new QuorumFactory(), new HistoryModel.Factory()),
                        extraProtocols,
                        extraModels)
                .flatMap(List::stream)
                .forEach(jvm::install);
        jvms.put(machine, jvm);
        try {
            return open(name, machine);
        } catch (IllegalArgumentException refused) {
            kill(machine);
            throw refused;
        }
    }

    /** Opens another node in a process whose node was closed or suspended, as a refresh of the host's bundle does. */
    Group reopen(String name) {
        return open(name, name);
    }

    private Group open(String name, String machine) {
        transports.forEach(each -> jvm(machine).openTransport(each, each));
        nodes.put(machine, jvm(machine).open(NodeSettings.named(name)));
        groups.put(machine, node(machine).join(settings));
        return group(machine);
    }

    /** Starts nodes and waits until all are in one view. */
    void startAll(String... names) {
        Stream.of(names).forEach(this::start);
        awaitTogether(names);
    }

    void kill(String name) {
        machine(name).kill(false);
        groups.remove(name);
    }

    /** Stops all threads of a process until it is {@linkplain #resume resumed}. */
    void pause(String name) {
        machine(name).pause(10 * AWAIT_LIMIT_NANOS / MILLI);
    }

    void resume(String name) {
        machine(name).resume();
    }

    SimMachine machine(String name) {
        return site.machine(name);
    }

    SimJvm jvm(String name) {
        return Objects.requireNonNull(jvms.get(name));
    }

    ConsortNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    Group group(String name) {
        return Objects.requireNonNull(groups.get(name));
    }

    HistoryModel history(String name) {
        return group(name).get(HistoryModel.NodeModel.class).now();
    }

    /** Adds an entry at a node and waits until it is ordered. */
    void submit(String name, String text) {
        var outcome = history(name).add(text);
        await(text, outcome::isDone);
        assertTrue(history(name).entries.contains(text), outcome.join().toString());
    }

    /** Returns a live list of the rescue files that a node writes from now on. */
    List<Path> rescueFiles(String name) {
        List<Path> files = new ArrayList<>();
        group(name).listen(new GroupListener() {
            @Override
            public void onDivergence(Path file, long index) {
                files.add(file);
            }
        });
        return files;
    }

    // ---- modules

    /**
     * Installs a model or protocol as the preferred version, and waits for the host. Returns true if the host made the
     * change in place, without rejoining.
     */
    boolean install(String name, Object factory) {
        jvm(name).install(factory);
        return replaced(ConsortNode.reconcileModules(group(name)));
    }

    /**
     * Removes a model or protocol, and waits for the host. Returns true if the host made the change in place, without
     * rejoining.
     */
    boolean uninstall(String name, Object factory) {
        jvm(name).uninstall(factory);
        return replaced(ConsortNode.reconcileModules(group(name)));
    }

    /** Removes a module and asks the host to release it, as a container does before it stops the bundle. */
    CompletableFuture<Boolean> release(String name, Object module) {
        jvm(name).uninstall(module);
        return ConsortNode.releaseModule(group(name), module);
    }

    /** Waits until the host has released or adopted a module. Returns true if it did so in place, without rejoining. */
    boolean replaced(CompletableFuture<Boolean> done) {
        await("the end of the update", done::isDone);
        return done.join();
    }

    Object historyFactory(String name) {
        return jvm(name).module(Fault.Part.MODEL, "history");
    }

    Transport transport(String name, String transport) {
        return (Transport) jvm(name).module(Fault.Part.TRANSPORT, transport);
    }

    // ---- the network

    void setLatency(long millis) {
        site.setConditions(new NetworkConditions(millis * MILLI, millis * MILLI, 0, 0, ROOM));
    }

    void resetLatency() {
        setRoom(ROOM);
    }

    /** Limits the frames in flight on each link that comes up from now on. */
    void setRoom(int frames) {
        site.setConditions(new NetworkConditions(LATENCY_NANOS, LATENCY_NANOS, 0, 0, frames));
    }

    /** Drops everything that one machine sends to another, in that direction only. */
    void cut(String from, String to) {
        site.cutOneWay(machine(from), machine(to));
    }

    void cutBoth(String one, String other) {
        cut(one, other);
        cut(other, one);
    }

    /** Simulates a firewall that resets the connections from one machine to another, and refuses new connections. */
    void refuse(String from, String to) {
        site.block(machine(from), machine(to).address(), ConnectFailure.NOBODY);
    }

    void refuseBoth(String one, String other) {
        refuse(one, other);
        refuse(other, one);
    }

    /** Drops all packets between two machines on one transport. */
    void cutTransport(String transport, String one, String other) {
        site.block(machine(one), transport + "-" + other, ConnectFailure.SILENT);
        site.block(machine(other), transport + "-" + one, ConnectFailure.SILENT);
    }

    @FunctionalInterface
    interface FrameCondition {
        boolean test(MemberId from, MemberId to, Frame frame);
    }

    /** Runs for a time, and counts the frames that are sent meanwhile and meet a condition. */
    long framesIn(long millis, FrameCondition condition) {
        long[] frames = {0};
        site.setWiretap((from, to, frame) -> frames[0] += condition.test(from, to, frame) ? 1 : 0);
        run(millis);
        return frames[0];
    }

    void heal() {
        site.heal();
    }

    // ---- time

    long nowNanos() {
        return site.clock().nowNanos();
    }

    void after(long nanos, Runnable task) {
        site.clock().after(nanos, task);
    }

    void run(long millis) {
        site.clock().runUntil(nowNanos() + millis * MILLI);
        assertTrue(!site.clock().isExhausted(), "too many events, probably a livelock");
    }

    /** Runs events until the condition holds; fails after ten virtual minutes. */
    void await(String what, BooleanSupplier condition) {
        assertTrue(
                site.clock().runUntil(nowNanos() + AWAIT_LIMIT_NANOS, condition),
                () -> "waited in vain for " + what + ": " + describe());
    }

    /** Waits until these nodes, and no others, are in one view. */
    void awaitTogether(String... names) {
        await("one view of " + List.of(names), () -> areTogether(names));
    }

    private boolean areTogether(String... names) {
        Group first = group(names[0]);
        for (String name : names) {
            Group group = group(name);
            if (group.state() != Group.State.ACTIVE
                    || group.view().size() != names.length
                    || !group.view().contains(first.self())
                    || group.view().timeline() != first.view().timeline()) {
                return false;
            }
        }
        return true;
    }

    String describe() {
        List<String> all = new ArrayList<>();
        groups.forEach((name, group) -> all.add(name + " is " + group.state() + " " + group.stateDetail()
                + (group.state() == Group.State.ACTIVE ? " " + group.view().members() : "")));
        return String.join("; ", all);
    }

    @Override
    public void close() {
        site.close();
    }
}
