package org.consort.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;

/**
 * Measures the resource usage of idle nodes: processor time, resident memory and threads, including helper processes.
 * Linux only.
 */
public final class IdleRun {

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
    public static IdleRun of(List<String> words, RunFolders folders) {
        if (words.isEmpty() || !words.get(0).matches("consort|jgroups|hazelcast|consort-etcd|etcd")) {
            throw new IllegalArgumentException("idle needs one of consort, jgroups, hazelcast, consort-etcd and etcd");
        }
        Options options = Options.of(words.subList(1, words.size()));
        return new IdleRun(
                words.get(0),
                words.get(0).endsWith("etcd")
                        ? options.only("warm", "meas")
                        : options.only("warm", "meas", "groups", "jvm"),
                folders);
    }

    public ResultLine run() throws IOException, InterruptedException {
        folders.create();
        ResultLine line = new ResultLine().add("peer", peer).add("work", peer.endsWith("etcd") ? "idle-store" : "idle");
        options.words().forEach(line::add);
        try (ProcessCluster nodes = ProcessCluster.onLoopback()) {
            switch (peer) {
                case "etcd" -> StoreCluster.startEtcd(nodes, folders);
                case "consort-etcd" -> StoreCluster.startContainers(nodes, folders);
                default -> {
                    IdleMembers members = new IdleMembers(peer, options, folders);
                    members.startNext(nodes);
                    members.startNext(nodes);
                }
            }
            return line.addAll(measure(nodes));
        } finally {
            folders.remove();
        }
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
