package org.consort.testkit.sim;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consort.testkit.check.History;

/**
 * The state that the simulated processes of one {@link ClusterSim} share: the clock, the network, the random generator,
 * and the process that listens at each address.
 */
final class SimContext {

    private static final long EVENTS_LIMIT = 4_000_000;

    final VirtualClock clock = new VirtualClock(EVENTS_LIMIT);
    final SlabLedger slabs = new SlabLedger();
    final SeededRandom random;
    final SimNetwork network;
    final History history;
    final Trace trace;
    /** See {@link SimSite#setNameServer}. */
    Function<String, Optional<List<String>>> nameServer = node -> Optional.empty();
    /** See {@link SimSite#setDialTimeout}. */
    long dialTimeoutNanos;

    private final Map<String, SimProcess> processes = new LinkedHashMap<>();
    private final Map<String, Long> clocksBehind = new HashMap<>();

    SimContext(SeededRandom random, NetworkConditions conditions, History history, Trace trace) {
        this.random = random;
        this.history = history;
        this.trace = trace;
        this.network = new SimNetwork(clock, random.split(), conditions, slabs);
    }

    /** Returns the address of a node on a transport. */
    static String address(String transport, String node) {
        return transport + "-" + node;
    }

    static String nodeAt(String address) {
        return address.substring(address.indexOf('-') + 1);
    }

    /** The process that last ran at an address, dead or alive. */
    Optional<SimProcess> at(String address) {
        return Optional.ofNullable(processes.get(nodeAt(address)));
    }

    Optional<SimProcess> process(String node) {
        return Optional.ofNullable(processes.get(node));
    }

    void setClockBack(String node, long millis) {
        clocksBehind.merge(node, millis, Long::sum);
    }

    /** Returns how far the wall clock of a node's machine is behind. */
    long behindMillis(String node) {
        return clocksBehind.getOrDefault(node, 0L);
    }

    void move(SimProcess process) {
        processes.put(process.host(), process);
    }

    /** Removes the process that was registered under this host name, so that nothing listens there any more. */
    void vacate(String host) {
        processes.remove(host);
    }

    Iterable<SimProcess> processes() {
        return processes.values();
    }
}
