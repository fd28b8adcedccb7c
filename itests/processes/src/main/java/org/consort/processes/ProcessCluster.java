package org.consort.processes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The processes of a test or a benchmark, on loopback or in network namespaces. Closing the cluster kills them. Not
 * thread-safe.
 */
public final class ProcessCluster implements AutoCloseable {

    private final Optional<HostNetwork> network;
    private final List<NodeProcess> nodes = new ArrayList<>();

    private ProcessCluster(Optional<HostNetwork> network) {
        this.network = network;
    }

    /** A cluster whose processes share this machine's network. */
    public static ProcessCluster onLoopback() {
        return new ProcessCluster(Optional.empty());
    }

    /** A cluster with a {@link HostNetwork} of this size. */
    public static ProcessCluster inNamespaces(int hosts) throws IOException, InterruptedException {
        return new ProcessCluster(Optional.of(new HostNetwork(hosts)));
    }

    /** The network, for injecting faults. */
    public HostNetwork network() {
        return network.orElseThrow(() -> new IllegalStateException("this cluster has no namespaces"));
    }

    /** Starts the next node. In a cluster with namespaces, the n-th node runs on the n-th host. */
    public NodeProcess start(Program program) throws IOException {
        return start(nodes.size() + 1, program, line -> {});
    }

    /**
     * Starts a node.
     *
     * @param host the number of the host, starting at 1; ignored on loopback
     * @param listener receives each line of standard output, on a separate thread
     */
    public NodeProcess start(int host, Program program, Consumer<String> listener) throws IOException {
        network.ifPresent(hosts -> program.prefix(hosts.prefix(host)));
        NodeProcess node = program.start(listener);
        nodes.add(node);
        return node;
    }

    /** The nodes in the order in which they were started, except those that were passed to {@link #kill}. */
    public List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    public NodeProcess get(int index) {
        return nodes.get(index);
    }

    public int size() {
        return nodes.size();
    }

    /** The processes of all running nodes and of the network, and their descendants. */
    public List<ProcessHandle> processes() {
        return Stream.concat(
                        nodes.stream().map(node -> node.process().toHandle()),
                        network.stream().flatMap(HostNetwork::relays))
                .filter(ProcessHandle::isAlive)
                .flatMap(NodeProcess::withDescendants)
                .toList();
    }

    /** Kills a node, but not its crash reporter, and removes it from the cluster. */
    public void kill(NodeProcess node) {
        node.close();
        nodes.remove(node);
    }

    /** Kills all nodes and their descendants, and removes the namespaces. */
    @Override
    public void close() {
        processes().forEach(ProcessHandle::destroyForcibly);
        nodes().forEach(this::kill);
        network.ifPresent(HostNetwork::close);
    }
}
