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

    /** Returns the site's clock. Nothing happens unless the caller advances it. */
    public VirtualClock clock() {
        return context.clock;
    }

    /**
     * Returns the machine of the node with this name, and creates it if necessary. A new machine has an empty disk and
     * no running process.
     */
    public SimMachine machine(String name) {
        return machines.computeIfAbsent(
                name,
                same -> new SimMachine(
                        name, context, new SimDisk(context.random.split(), files.resolve(name)), protocols, models));
    }

    /**
     * Sets the function that resolves {@code dns:} seeds. It receives the name of the node that does the lookup, and
     * returns the addresses, or empty if the lookup fails.
     */
    public void setNameServer(Function<String, Optional<List<String>>> server) {
        context.nameServer = server;
    }

    /** Observes frames like an eavesdropper on the network. */
    @FunctionalInterface
    public interface Wiretap {
        /** Called when a link has accepted a frame. The frame is valid only during the call. Must not throw. */
        void sent(MemberId from, MemberId to, Frame frame);

        /** Called when a node greets an address to find out which member is there. Must not throw. */
        default void greets(MemberId from, String address) {}
    }

    /**
     * Changes the delays of all frames that are sent from now on, and the capacity of all links that are created from
     * now on.
     */
    public void setConditions(NetworkConditions conditions) {
        context.network.setConditions(conditions);
    }

    /** Sets the additional time that passes before a greeting to a silent address fails. */
    public void setDialTimeout(long millis) {
        context.dialTimeoutNanos = millis * VirtualClock.MILLI;
    }

    /** Makes frames in flight still arrive when a live process closes its link. By default, such frames are lost. */
    public void drainClosedLinks() {
        context.network.drainClosedLinks();
    }

    /**
     * Drops the individual frames that the predicate selects by sender and content. No real transport loses single
     * frames.
     */
    public void dropFrames(BiPredicate<MemberId, Frame> which) {
        context.network.dropFrames(which);
    }

    /** Passes all frames that are sent from now on to the wiretap. */
    public void setWiretap(Wiretap wiretap) {
        context.network.setWiretap(wiretap);
    }

    /**
     * Limits the total bandwidth of all outgoing links of a machine from now on. Frames queue up for as long as
     * necessary.
     */
    public void limitUplink(SimMachine machine, long bytesPerSecond) {
        context.network.limitUplink(machine.name(), bytesPerSecond);
    }

    /** Limits the bandwidth of each incoming link of a machine. */
    public void limitDownlinks(SimMachine machine, long bytesPerSecond) {
        context.network.throttle(machine.name(), bytesPerSecond);
    }

    /** Drops all frames between two machines. Returns an action that heals the cut. */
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
     * Resets a machine's connections to an address, and makes new connections fail until the site is {@linkplain #heal
     * healed}.
     *
     * @param how {@code NOBODY} for a firewall that refuses connections, {@code SILENT} for a firewall that drops
     *     packets
     */
    public void block(SimMachine from, String address, ConnectFailure how) {
        context.network.block(from.name(), address, how);
        context.process(from.name()).ifPresent(process -> process.channels().forEach(each -> each.reset(address)));
    }

    /** Restores all network paths that were cut, and unblocks all blocked addresses. */
    public void heal() {
        context.network.healPaths();
    }

    /** Deletes the machines' files. */
    @Override
    public void close() {
        RunCleanup.delete(files);
    }
}
