package org.consort.containers.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.processes.Await;
import org.consort.processes.HostNetwork;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;

/** A group with one member on each host of a network. It records every row that was acknowledged to any member. */
final class MultiHostGroup implements AutoCloseable {

    /** The folder for the members' logs, which is kept after the test. */
    private static final Path LOGS = Path.of("target", "faults");

    final HostNetwork network;
    private final ProcessCluster cluster;

    private final Function<String, List<String>> options;
    private final Map<Integer, NodeProcess> members = new ConcurrentSkipListMap<>();
    /** The keys of the rows whose writes were acknowledged, by the write's receipt (log position). */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private final Queue<String> contradictions = new ConcurrentLinkedQueue<>();

    /** Creates the hosts, but starts no members. {@code options} returns the JVM options for a member's name. */
    MultiHostGroup(int hosts, Function<String, List<String>> options) throws IOException, InterruptedException {
        this.cluster = ProcessCluster.inNamespaces(hosts);
        this.network = cluster.network();
        this.options = options;
    }

    NodeProcess member(int host) {
        return Optional.ofNullable(members.get(host)).orElseThrow();
    }

    /**
     * Starts and kills members so that only the first {@code size} hosts run a member, and waits until those members
     * form one group.
     */
    void resize(int size) throws Exception {
        for (int host = 1; host <= network.size(); host++) {
            if (host > size && members.containsKey(host)) {
                kill(host);
            } else if (host <= size && !members.containsKey(host)) {
                start(host);
            }
        }
        awaitOneGroup();
    }

    /** Starts a member on a host that is not running one. */
    void start(int host) throws IOException {
        List<String> flags = new ArrayList<>(options.apply(name(host)));
        flags.addAll(List.of(
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Dconsort.log.level=INFO",
                "-Dconsort.log.target=System.err"));
        List<String> seeds = IntStream.rangeClosed(1, network.size())
                .mapToObj(seed -> HostNetwork.address(seed) + ":" + HostNetwork.PORT)
                .toList();
        Program member = Program.java(
                        flags, MemberProgram.class, name(host), HostNetwork.address(host), HostNetwork.PORT, seeds)
                .limitOpenFiles(1024)
                .errorsTo(Files.createDirectories(LOGS).resolve(name(host) + ".log"));
        members.put(host, cluster.start(host, member, this::recordRow));
    }

    /** Returns the combined log output of all members that have run on this host. */
    static String log(int host) throws IOException {
        return Files.readString(LOGS.resolve(name(host) + ".log"));
    }

    private static String name(int host) {
        return "n" + host;
    }

    private void recordRow(String line) {
        if (line.startsWith(MemberProgram.ACKNOWLEDGED + " ")) {
            String[] row = line.split(" ");
            String other = acknowledged.put(row[1], row[2]);
            if (other != null) {
                contradictions.add(line + " and " + other);
            }
        }
    }

    /** Kills the member's process, but not its crash reporter. */
    void kill(int host) {
        cluster.kill(members.remove(host));
    }

    /** Disconnects the host and kills all its processes. */
    void powerOff(int host) throws IOException, InterruptedException {
        network.powerOff(host);
        members.remove(host);
    }

    /** Starts the host and its member again. */
    void powerOn(int host) throws IOException, InterruptedException {
        network.powerOn(host);
        start(host);
    }

    void awaitAllBlocked() throws Exception {
        Await.until(
                "all are blocked",
                () -> askAll("state").stream().allMatch(one -> one.startsWith("BLOCKED")),
                this::states);
    }

    /**
     * Waits until the running members form one group that accepts writes, and each member has all rows that were ever
     * acknowledged to any member.
     */
    void awaitOneGroup() throws Exception {
        String active =
                "ACTIVE " + members.keySet().stream().map(MultiHostGroup::name).collect(Collectors.joining(","));
        Await.until(
                "all are " + active, () -> askAll("state").stream().allMatch(one -> one.equals(active)), this::states);
        for (NodeProcess member : members.values()) {
            // Waiting for this answer discards the earlier output, so the next wait sees only newly acknowledged rows.
            member.ask("state");
            member.await(MemberProgram.ACKNOWLEDGED, Await.LONG);
        }
        awaitAcknowledgedRows();
    }

    /** Waits until each member has all rows that were ever acknowledged to any member. */
    void awaitAcknowledgedRows() throws Exception {
        Set<String> expected = Set.copyOf(acknowledged.values());
        for (int host : members.keySet()) {
            Await.until(
                    name(host) + " has all acknowledged rows",
                    () -> missing(host, expected).isEmpty(),
                    () -> "it lacks " + missing(host, expected) + System.lineSeparator() + states());
        }
        assertEquals(List.of(), List.copyOf(contradictions), "different rows at one index of the log");
    }

    private Set<String> missing(int host, Set<String> expected) throws Exception {
        Set<String> missing = new TreeSet<>(expected);
        missing.removeAll(Set.copyOf(List.of(member(host).ask("rows").split(" "))));
        return missing;
    }

    String states() throws Exception {
        return "hosts " + members.keySet() + ": " + askAll("state") + ": " + askAll("why");
    }

    private List<String> askAll(String command) throws Exception {
        List<String> answers = new ArrayList<>();
        for (NodeProcess member : members.values()) {
            answers.add(member.ask(command));
        }
        return answers;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
