package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.processes.Await;

/**
 * Clients of the HTTP API of one node, in a group of three containers: how many requests are answered, and whether the
 * group notices.
 */
final class HttpRun {

    private static final int MEMBERS = 3;
    private static final Duration TO_START = Duration.ofSeconds(180);

    private final HttpWork work;
    private final Options options;
    private final RunFolders homes;
    private final List<HttpNode> nodes = new ArrayList<>();

    private HttpRun(HttpWork work, Options options, RunFolders folders) {
        this.work = work;
        this.options = options;
        this.homes = new RunFolders(folders.logs().resolve("http"), folders.logs());
    }

    /**
     * Reads {@code WORK [k=v...]}.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    static HttpRun of(List<String> words, RunFolders folders) {
        if (words.isEmpty()) {
            throw new IllegalArgumentException("http WORK [k=v...] is needed");
        }
        HttpWork work = HttpWork.valueOf(words.get(0).toUpperCase(Locale.ROOT));
        return new HttpRun(
                work, Options.of(words.subList(1, words.size())).only("connections", "warm", "meas"), folders);
    }

    ResultLine run() throws IOException, InterruptedException {
        // The logs of the last run's nodes are kept until now.
        homes.remove();
        homes.create();
        try {
            start();
            return new ResultLine()
                    .add("peer", "http")
                    .add("work", work.name().toLowerCase(Locale.ROOT))
                    .addAll(measure((int) options.number("connections", 16)));
        } finally {
            nodes.forEach(node -> node.process().destroyForcibly().onExit().join());
        }
    }

    private void start() throws IOException, InterruptedException {
        Path script = HttpNode.script();
        int port = RunFolders.freePorts(MEMBERS + HttpNode.HTTP_OFFSET / MemberLocation.PORTS);
        for (int i = 0; i < MEMBERS; i++) {
            Path home = homes.data().resolve("node-" + i);
            nodes.add(HttpNode.start(script, home, port + i * MemberLocation.PORTS, port));
        }
        Await.until(
                TO_START,
                "three members, each with HTTP: see " + homes.data(),
                () -> nodes.stream().allMatch(node -> node.statistic("view.members") == MEMBERS));
    }

    private ResultLine measure(int connections) throws IOException, InterruptedException {
        long measured = options.number("meas", 10_000) * 1_000_000;
        try (HttpConnection first = new HttpConnection(nodes.get(0).port())) {
            HttpWork.prepare(first);
        }
        long from = System.nanoTime() + options.number("warm", 30_000) * 1_000_000;
        List<CompletableFuture<RawMeter>> clients = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            clients.add(client(i, new RawMeter(from, from + measured)));
        }
        List<ProcessHandle> processes =
                nodes.stream().map(node -> node.process().toHandle()).toList();
        long suspicions = sum("suspicions");
        long views = sum("view.number");
        Await.sleepUntil(from);
        CpuLoad before = CpuLoad.now(processes);
        Await.sleepUntil(from + measured);
        CpuLoad after = CpuLoad.now(processes);
        RawMeter all = new RawMeter(from, from + measured);
        try {
            clients.forEach(client -> all.add(client.join()));
        } catch (CompletionException e) {
            throw new IOException("a client was not served: " + e.getMessage(), e);
        }
        return new ResultLine()
                .add("connections", connections)
                .addAll(all.trips())
                .add("suspicions", sum("suspicions") - suspicions)
                .add("views", sum("view.number") - views)
                .addAll(after.since(before, measured));
    }

    /** Sums a statistic over all members. */
    private long sum(String statistic) {
        return nodes.stream().mapToLong(node -> node.statistic(statistic)).sum();
    }

    private CompletableFuture<RawMeter> client(int index, RawMeter meter) {
        CompletableFuture<RawMeter> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try (HttpConnection connection =
                            new HttpConnection(nodes.get(0).port())) {
                        for (int number = index; !meter.isOver(); number++) {
                            long sent = System.nanoTime();
                            work.execute(connection, number);
                            meter.trip(sent);
                        }
                        result.complete(meter);
                    } catch (IOException e) {
                        result.completeExceptionally(e);
                    }
                },
                "client-" + index);
        thread.setDaemon(true);
        thread.start();
        return result;
    }
}
