package org.consort.benchmarks;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.spi.Settings;

/**
 * Measures the resource usage of idle nodes: processor time, resident memory and threads, including helper processes.
 * Linux only.
 */
final class IdleRun {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(180);
    private static final int STORE_NODES = 3;

    private final String peer;
    private final Options options;
    private final RunFolders folders;

    private IdleRun(String peer, Options options, RunFolders folders) {
        this.peer = peer;
        this.options = options;
        this.folders = folders;
    }

    /**
     * Parses the arguments {@code PEER [k=v...]}.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    static IdleRun of(List<String> words, RunFolders folders) {
        if (words.isEmpty() || !words.get(0).matches("consort|jgroups|consort-etcd|etcd")) {
            throw new IllegalArgumentException("idle needs one of consort, jgroups, consort-etcd and etcd");
        }
        Options options = Options.of(words.subList(1, words.size()));
        return new IdleRun(
                words.get(0),
                words.get(0).endsWith("etcd")
                        ? options.only("warm", "meas")
                        : options.only("warm", "meas", "groups", "jvm"),
                folders);
    }

    ResultLine run() throws IOException, InterruptedException {
        folders.create();
        ResultLine line = new ResultLine().add("peer", peer).add("work", peer.endsWith("etcd") ? "idle-store" : "idle");
        options.words().forEach(line::add);
        try (ProcessCluster nodes = ProcessCluster.onLoopback()) {
            switch (peer) {
                case "etcd" -> startEtcd(nodes);
                case "consort-etcd" -> startContainers(nodes);
                default -> startMembers(nodes);
            }
            return line.addAll(measure(nodes));
        } finally {
            folders.remove();
        }
    }

    private void startMembers(ProcessCluster nodes) throws IOException, InterruptedException {
        int groups = Math.toIntExact(options.number("groups", 1));
        int port = RunFolders.freePorts(1 + 4 * groups / MemberLocation.PORTS);
        List<String> flags = new ArrayList<>(Settings.items(options.text("jvm", "")));
        flags.addAll(
                List.of("-Djava.net.preferIPv4Stack=true", "-Djava.io.tmpdir=" + folders.data(), "-cp", classPath()));
        for (int i = 0; i < 2; i++) {
            nodes.start(Program.jdk("java", flags, IdleMember.class.getName(), peer, i, port, groups)
                            .errorsTo(log(i)))
                    .await("JOINED", STARTUP_TIMEOUT);
        }
    }

    /**
     * Returns a class path with only the libraries that an application would need, because each open JAR takes memory.
     */
    private String classPath() {
        String needed = peer.equals("jgroups") ? "jgroups-\\d.*" : "(consort-(?!ratis|aeron)|netty-|slf4j-).*";
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry ->
                        !entry.endsWith(".jar") || new File(entry).getName().matches(needed))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private void startEtcd(ProcessCluster nodes) throws IOException {
        int port = RunFolders.freePorts(STORE_NODES);
        for (int i = 0; i < STORE_NODES; i++) {
            nodes.start(Program.of(EtcdAdapter.command(location(i, port))).outputTo(log(i)));
        }
        awaitHealth(port);
    }

    /** Starts Consort containers with the settings from {@code docs/reference/etcd.md}. */
    private void startContainers(ProcessCluster nodes) throws IOException, InterruptedException {
        Path script = NodeHomes.script();
        int port = RunFolders.freePorts(STORE_NODES + NodeHomes.HTTP_OFFSET / MemberLocation.PORTS);
        for (int i = 0; i < STORE_NODES; i++) {
            MemberLocation node = location(i, port);
            NodeHomes.create(script, node.folder(), node.port(EtcdAdapter.SERVERS), node.port(0, EtcdAdapter.SERVERS));
            Files.writeString(node.folder().resolve("etc/org.consort.group-main.cfg"), """
                    protocol = quorum
                    quorum.storage = durable
                    policy = static
                    static.members = m0, m1, m2
                    """, StandardOpenOption.APPEND);
            Files.writeString(
                    node.folder().resolve("etc/org.consort.etcd.cfg"), "port = " + node.port(EtcdAdapter.CLIENTS));
            nodes.start(Program.of(script, "run", "--home", node.folder()).outputTo(log(i)));
        }
        awaitHealth(port);
    }

    private MemberLocation location(int index, int port) {
        return new MemberLocation(index, STORE_NODES, port, folders.data().resolve("m" + index), options, false);
    }

    private void awaitHealth(int port) {
        for (int i = 0; i < STORE_NODES; i++) {
            int clients = location(i, port).port(EtcdAdapter.CLIENTS);
            Await.until(STARTUP_TIMEOUT, "a healthy store: see " + folders.logs(), () -> {
                try (InputStream answer = URI.create("http://127.0.0.1:" + clients + "/health")
                        .toURL()
                        .openConnection(Proxy.NO_PROXY)
                        .getInputStream()) {
                    return new String(answer.readAllBytes(), StandardCharsets.UTF_8).contains("true");
                } catch (IOException isStarting) {
                    return false;
                }
            });
        }
    }

    private Path log(int index) throws IOException {
        return Files.writeString(folders.logs().resolve(peer + "-" + index + ".err"), "");
    }

    private ResultLine measure(ProcessCluster nodes) throws IOException {
        Await.elapse(Duration.ofMillis(options.number("warm", RunPlan.WARM_MILLIS)));
        List<ProcessHandle> processes = nodes.processes();
        Duration time = Duration.ofMillis(options.number("meas", 20_000));
        CpuLoad before = CpuLoad.now(processes);
        Await.elapse(time);
        CpuLoad after = CpuLoad.now(processes);
        if (!nodes.nodes().stream().allMatch(node -> node.process().isAlive())) {
            throw new IOException("a node has ended");
        }
        return new ResultLine()
                .add("cpu_pct", 100 * after.coresSince(before, time.toNanos()) / nodes.size(), 2)
                .add("rss_mb", sum(processes, "VmRSS:") / 1024 / nodes.size(), 1)
                .add("private_mb", sum(processes, "RssAnon:") / 1024 / nodes.size(), 1)
                .add("thread_count", sum(processes, "Threads:") / nodes.size(), 0)
                .addAll(after.since(before, time.toNanos()));
    }

    private static double sum(List<ProcessHandle> processes, String field) throws IOException {
        long sum = 0;
        for (ProcessHandle process : processes) {
            sum += MemoryWatch.status(process, field);
        }
        return sum;
    }
}
