package org.consort.containers.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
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
import org.consort.containers.Await;

/** A group with one member on each host of a network. It remembers each row that was acknowledged to any member. */
final class MultiHostGroup implements AutoCloseable {

    /** Here the members' logs remain after the test. */
    private static final Path LOGS = Path.of("target", "faults");

    final HostNetwork network;

    private final Function<String, List<String>> options;
    private final Map<Integer, MemberProcess> members = new ConcurrentSkipListMap<>();
    /** The keys of the rows by their receipts. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private final Queue<String> contradictions = new ConcurrentLinkedQueue<>();

    /** Makes the hosts, but starts no member. The function returns the JVM options for the member with a name. */
    MultiHostGroup(int hosts, Function<String, List<String>> options) throws IOException, InterruptedException {
        this.network = new HostNetwork(hosts);
        this.options = options;
    }

    MemberProcess member(int host) {
        return Optional.ofNullable(members.get(host)).orElseThrow();
    }

    /** Starts and kills members until there are those on the first hosts, and waits until they are one group. */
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

    /** Starts a member on a host that has none. */
    void start(int host) throws IOException {
        Files.createDirectories(LOGS);
        List<String> command = new ArrayList<>(network.prefix(host));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options.apply(name(host)));
        command.addAll(List.of(
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Dconsort.log.level=INFO",
                "-Dconsort.log.target=System.err",
                "-cp",
                System.getProperty("java.class.path"),
                MemberProgram.class.getName(),
                name(host),
                HostNetwork.address(host),
                String.valueOf(HostNetwork.PORT)));
        for (int seed = 1; seed <= network.size(); seed++) {
            command.add(HostNetwork.address(seed) + ":" + HostNetwork.PORT);
        }
        File log = LOGS.resolve(name(host) + ".log").toFile();
        members.put(
                host,
                new MemberProcess(
                        new ProcessBuilder(command).redirectError(Redirect.appendTo(log)), this::acknowledged));
    }

    /** The log of all members that have run on this host. */
    static String log(int host) throws IOException {
        return Files.readString(LOGS.resolve(name(host) + ".log"));
    }

    private static String name(int host) {
        return "n" + host;
    }

    private void acknowledged(String receipt, String key) {
        String other = acknowledged.put(receipt, key);
        if (other != null) {
            contradictions.add(receipt + ": " + other + " and " + key);
        }
    }

    /** Kills the member's process, but not its crash reporter. */
    void kill(int host) throws InterruptedException {
        member(host).kill();
        members.remove(host);
    }

    /** Cuts the host off and ends everything on it. */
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
                () -> members.values().stream().allMatch(one -> one.state().startsWith("BLOCKED")),
                this::states);
    }

    /**
     * Waits until the members whose processes run are one group that orders rows, and each of them has all rows that were ever acknowledged to any
     * member.
     */
    void awaitOneGroup() throws Exception {
        String active =
                "ACTIVE " + members.keySet().stream().map(MultiHostGroup::name).collect(Collectors.joining(","));
        Await.until(
                "all are " + active,
                () -> members.values().stream().allMatch(one -> one.state().equals(active)),
                this::states);
        for (MemberProcess member : members.values()) {
            long before = member.acknowledged();
            Await.until("each member writes", () -> member.acknowledged() > before, this::states);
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

    private Set<String> missing(int host, Set<String> expected) {
        Set<String> missing = new TreeSet<>(expected);
        missing.removeAll(member(host).rows());
        return missing;
    }

    private String states() {
        return members.entrySet().stream()
                .map(one -> name(one.getKey()) + ": " + one.getValue().state() + ": "
                        + one.getValue().why())
                .collect(Collectors.joining(System.lineSeparator()));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        network.close();
    }
}
