package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.MemberId;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.Environment;
import org.consort.spi.transport.Transport;

/**
 * A process on a {@link SimMachine} that runs no container. The caller installs modules, opens a node, and notifies the
 * host when the modules have changed. This lets tests run steps individually that a container would run together.
 */
public final class SimJvm {

    /**
     * The properties of a process that its node can observe.
     *
     * @param heapBytes the size of its heap
     * @param keepsFiles whether its node is configured with a data directory that outlives the process
     */
    public record Options(long heapBytes, boolean keepsFiles) {}

    private final SimProcess process;
    private final SimEnvironment environment;
    private final SimBundles bundles = new SimBundles();

    SimJvm(SimProcess process, SimDisk disk, Options options) {
        this.process = process;
        this.environment = new SimEnvironment(process, disk, options);
    }

    /** Opens a node that uses the modules of this process. Closing the node closes and removes the transports. */
    public ConsortNode open(NodeSettings settings) {
        return ConsortNode.open(settings, bundles, environment);
    }

    /** Returns the threads, clocks and files that this process's node uses. */
    public Environment environment() {
        return environment;
    }

    /** Installs a model or protocol factory as the highest version of its module. */
    public void install(Object factory) {
        bundles.startHighest(SimBundles.moduleOf(factory), factory);
    }

    /**
     * Opens and installs a transport, whose address is {@code NAME-HOST}. A transport of the type {@code tls} reports
     * that it uses TLS, and one of the type {@code proxied} that it gives no evidence of crashes.
     */
    public void openTransport(String name, String type) {
        bundles.startHighest(new SimMachine.Module(Fault.Part.TRANSPORT, name), new SimTransport(process, name, type));
    }

    /** Removes a factory or a transport. A transport stays open until it is {@linkplain Transport#close closed}. */
    public void uninstall(Object module) {
        bundles.removeService(module);
    }

    /** The highest installed version of a module: a factory or a transport. */
    public Object module(Fault.Part part, String name) {
        List<SimBundles.Bundle> versions = bundles.versions(new SimMachine.Module(part, name));
        if (versions.isEmpty()) {
            throw new IllegalArgumentException("no module '" + name + "' is installed on " + process.name());
        }
        return versions.get(0).service;
    }

    /** Gives the process another host name, for the transports that are opened from now on. */
    public void changeHost(String host) {
        process.changeHost(host);
    }

    /**
     * Suspends an executor, as if it were stuck in a task that does not return.
     *
     * @param role the last part of the executor's name, such as {@code callbacks} or {@code transfer}
     */
    public void hold(String role) {
        environment.hold(role);
    }

    /** Lets an executor that was {@linkplain #hold held} continue. */
    public void release(String role) {
        environment.release(role);
    }

    /**
     * Sets the result of {@link Environment#mayBlock}. A simulated task cannot block, so while this is true, any
     * executor that would block must be {@linkplain #hold held}.
     */
    public void setMayBlock(boolean mayBlock) {
        environment.setMayBlock(mayBlock);
    }

    /** Passes a frame to the process's channels, as if a member had sent it. */
    public void receive(MemberId from, ByteBuffer frame) {
        process.channels().forEach(channel -> channel.inject(from, frame));
    }

    /** Passes a crash report to the process's channels, as if a member's crash reporter had sent it. */
    public void receiveCrashReport(MemberId dead, byte[] content) {
        process.channels().forEach(channel -> channel.reported(dead, content));
    }

    /** Returns true if this process's crash reporter has reports to send when the process dies. */
    public boolean hasCrashReports() {
        return process.reporter().hasReports();
    }

    /** Discards all reports that are registered with this process's crash reporter. */
    public void dropCrashReports() {
        process.reporter().clear();
    }

    /** Returns true if this process has an outgoing link that is up on the transport with this name. */
    public boolean isLinked(String transport) {
        return process.channels().stream().anyMatch(channel -> channel.path().equals(transport) && channel.isLinked());
    }
}
