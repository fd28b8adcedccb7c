package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.testkit.check.History;

/**
 * Simulated machines and the network between them. Unlike {@link ClusterSim}, it has no schedule and checks nothing:
 * the caller acts as the operator, and advances the clock. The same seed and the same calls give the same run. Not
 * thread-safe.
 */
public final class SimSite implements AutoCloseable {
    private final SimContext context;
    private final List<ProtocolFactory> protocols;
    private final List<ModelFactory> models;
    private final Map<String, SimMachine> machines = new TreeMap<>();
    private final Path files;

    /** Creates a site whose machines have these modules installed. */
    public SimSite(long seed, List<ProtocolFactory> protocols, List<ModelFactory> models) {
        this.context = new SimContext(
                new SeededRandom(seed),
                NetworkConditions.fair(),
                new History(new History.Rules(false, false, false, false)),
                Trace.none());
        this.protocols = List.copyOf(protocols);
        this.models = List.copyOf(models);
        try {
            this.files = Files.createTempDirectory("consort-sim");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The time of the site. Nothing happens unless the caller advances it. */
    public VirtualClock clock() {
        return context.clock;
    }

    /** The machine of the node with this name. A new one has an empty disk, and runs nothing. */
    public SimMachine machine(String name) {
        return machines.computeIfAbsent(
                name,
                same -> new SimMachine(
                        name, context, new SimDisk(context.random.split(), files.resolve(name)), protocols, models));
    }

    /**
     * Answers lookups of {@code dns:} seeds. The function gets the name of the asking node, and returns addresses, or
     * nothing if the lookup fails.
     */
    public void setNameServer(Function<String, Optional<List<String>>> server) {
        context.nameServer = server;
    }

    /** Sees frames as an eavesdropper on the network does. */
    @FunctionalInterface
    public interface Wiretap {
        /** A link has accepted this frame, which is valid only during the call. Must not throw. */
        void sent(MemberId from, MemberId to, Frame frame);

        /** A node dials an address to learn who is there. Must not throw. */
        default void greets(MemberId from, String address) {}
    }

    /** Changes the delays of all later frames, and the room of all later links. */
    public void setConditions(NetworkConditions conditions) {
        context.network.setConditions(conditions);
    }

    /** From now on, it takes this much longer until a greeting of a silent address fails. */
    public void setDialTimeout(long millis) {
        context.dialTimeoutNanos = millis * VirtualClock.MILLI;
    }

    /** Lets all nodes know that no process has an address, as they would know it of a free loopback port. */
    public void declareVacant(String address) {
        context.vacantAddresses.add(address);
    }

    /** From now on, the frames in flight arrive when a live process closes its link. By default, they are lost. */
    public void drainClosedLinks() {
        context.network.drainClosedLinks();
    }

    /** Loses single frames, chosen by their sender and content, which no real transport does. */
    public void dropFrames(BiPredicate<MemberId, Frame> which) {
        context.network.dropFrames(which);
    }

    /** Shows all later frames to the wiretap. */
    public void setWiretap(Wiretap wiretap) {
        context.network.setWiretap(wiretap);
    }

    /** Limits what a machine sends from now on, on all its links together. Frames wait for as long as it takes. */
    public void limitUplink(SimMachine machine, long bytesPerSecond) {
        context.network.limitUplink(machine.name(), bytesPerSecond);
    }

    /** Limits each link to a machine. */
    public void limitDownlinks(SimMachine machine, long bytesPerSecond) {
        context.network.throttle(machine.name(), bytesPerSecond);
    }

    /** Drops all frames between two machines, until the result is run. */
    public Runnable cut(SimMachine one, SimMachine other) {
        context.network.cut(one.name(), other.name());
        context.network.cut(other.name(), one.name());
        return () -> {
            context.network.heal(one.name(), other.name());
            context.network.heal(other.name(), one.name());
        };
    }

    /** Drops all frames in one direction, until the site is {@linkplain #heal healed}. */
    public void cutOneWay(SimMachine from, SimMachine to) {
        context.network.cut(from.name(), to.name());
    }

    /**
     * Resets a machine's connections to an address, and lets new ones fail until the site is {@linkplain #heal healed}.
     *
     * @param how {@code NOBODY} for a firewall that refuses connections, {@code SILENT} for one that drops packets
     */
    public void block(SimMachine from, String address, ConnectFailure how) {
        context.network.block(from.name(), address, how);
        context.process(from.name()).ifPresent(process -> process.channels().forEach(each -> each.reset(address)));
    }

    /** Ends all cuts and blocks. */
    public void heal() {
        context.network.healPaths();
    }

    /** Deletes the machines' files. */
    @Override
    public void close() {
        RunCleanup.delete(files);
    }
}
