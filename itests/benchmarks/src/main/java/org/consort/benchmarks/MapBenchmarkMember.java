package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.consort.benchmarks.ReplicatedMap.Row;
import org.consort.processes.Await;

/** A {@link BenchmarkMember} whose threads work on a map that all members have. */
final class MapBenchmarkMember {

    private static final int THREADS = 16;
    private static final Duration AFTER_WINDOW = Duration.ofMillis(300);

    /** A key that no client uses. */
    private static final int SHARED_KEY = -1;

    private final RunPlan plan;
    private final PrintStream out;
    private final ProductAdapter adapter;
    private final ReplicatedMap map;
    private final List<MapClient> clients;

    MapBenchmarkMember(RunPlan plan, MemberLocation location, PrintStream out) throws Exception {
        this.plan = plan;
        this.out = out;
        LogMap.Replica replica = new LogMap.Replica(location.index());
        adapter = plan.product().factory().join(location, replica);
        ReplicatedMap overMessages = new LogMap(adapter, replica);
        map = adapter.map().orElse(overMessages);
        int threads = Math.toIntExact(plan.options().number("threads", THREADS));
        clients = IntStream.range(0, threads)
                .mapToObj(i -> new MapClient(map, plan, location.index(), location.index() * threads + i))
                .toList();
    }

    /** Executes the commands from standard input, which {@link MemberProcesses} describes. */
    void runCommands() throws IOException {
        out.println("READY");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null && !line.equals("QUIT"); line = in.readLine()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "LEADER" -> out.println("LEADER " + adapter.isLeader());
                case "GO" -> clients.forEach(client -> client.start(Long.parseLong(words[1])));
                case "MEASURE" -> measure(Long.parseLong(words[1]));
                case "STOP" -> clients.forEach(MapClient::stop);
                case "TALLY" -> out.println("TALLY " + tally());
                case "LOCK" -> {
                    map.lock(SHARED_KEY);
                    out.println("LOCK " + System.nanoTime());
                }
                default -> throw new IOException("unknown command: " + line);
            }
        }
    }

    private void measure(long from) {
        long until = from + plan.measuredNanos();
        Await.sleepUntil(from);
        clients.forEach(client -> client.latencies().measure(true));
        long before = sum(MapClient::done);
        MemoryWatch memory = new MemoryWatch();
        if (plan.memoryNanos() > 0) {
            memory.watch(from, until, plan.memoryNanos());
        }
        Await.sleepUntil(until);
        clients.forEach(client -> client.latencies().measure(false));
        long done = sum(MapClient::done) - before;
        Await.sleepUntil(until + AFTER_WINDOW.toNanos());
        sum(MapClient::done);
        Histogram latency = Latencies.histogram();
        clients.forEach(client -> latency.add(client.latencies().measured()));
        out.println("RESULT "
                + new ResultLine()
                        .add("all", done / (plan.measuredNanos() / 1e9), 1)
                        .addAll(BenchmarkMember.latencies(latency))
                        .addAll(memory.line()));
    }

    /**
     * Returns the counters for the final check. "sent" counts the keys with an acknowledged write, "own" counts the
     * keys whose row reflects that write, and "total" counts all writes that were applied to rows.
     */
    private ResultLine tally() {
        boolean done = clients.stream().allMatch(MapClient::isOver);
        SortedMap<Integer, Row> rows = map.rows();
        long total = 0;
        long hash = 0;
        for (var row : rows.entrySet()) {
            byte[] value = row.getValue().value();
            total += MessageHeader.sequence(value, 0) + 1;
            hash = (hash * 1_000_003 + row.getKey()) * 1_000_003 + Arrays.hashCode(value);
            hash = hash * 1_000_003 + row.getValue().version();
        }
        return new ResultLine()
                .add("done", done)
                .add("sent", done ? sum(MapClient::written) : 0)
                .add("own", done ? sum(client -> client.found(rows)) : 0)
                .add("total", total)
                .add("hash", Long.toHexString(hash))
                .add("bad", 0)
                .add("dups", 0)
                .add("refused", sum(MapClient::refused));
    }

    private long sum(ToLongFunction<MapClient> of) {
        return clients.stream().mapToLong(of).sum();
    }
}
