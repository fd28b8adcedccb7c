package org.consort.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.benchmarks.BarChart.Bar;
import org.consort.benchmarks.BarChart.Category;
import org.consort.benchmarks.BarChart.Panel;
import org.consort.benchmarks.ScaleChart.Plot;
import org.consort.benchmarks.ScaleChart.Point;
import org.consort.testkit.sim.ProtocolCosts;

/**
 * Compares protocols with the ring and the quorum protocol, first in the simulator and then with real processes. Each
 * part prints a table, and writes it as CSV and as a chart. {@code docs/guide/comparing-protocols.md} explains the
 * columns.
 */
final class ProtocolComparison {

    private static final List<String> BASELINES = List.of("ring", "quorum");
    private static final List<String> RUN_OPTIONS = List.of("warm", "meas", "jvm");
    private static final List<String> FILES =
            List.of("simulator.csv", "simulator.svg", "processes.csv", "processes.svg");

    private final List<ComparedProtocol> protocols = new ArrayList<>();
    private final RunFolders folders;
    private final Options options;
    private final List<Integer> sizes;
    private final int processes;
    private final long seed;
    private final Path output;

    /**
     * Parses the arguments {@code [PROTOCOL|JAR...] [k=v...]}.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    ProtocolComparison(List<String> words, RunFolders folders) throws IOException {
        this.folders = folders;
        options = Options.of(words.stream().filter(ProtocolComparison::isOption).toList())
                .only("members", "seed", "processes", "out", "warm", "meas", "jvm");
        sizes = sizes(options);
        processes = RunPlan.number(options.text("processes", "3"), 0, ProtocolCosts.MAX_MEMBERS);
        seed = options.number("seed", 1);
        output = Path.of(
                options.text("out", folders.logs().resolveSibling("comparison").toString()));
        // Parse the durations now, so that an invalid value is rejected before the simulation runs.
        options.number("warm", 0);
        options.number("meas", 0);
        Set<String> names = new LinkedHashSet<>(BASELINES);
        words.stream().filter(word -> !isOption(word)).forEach(names::add);
        for (String name : names) {
            ComparedProtocol.of(name).forEach(this::add);
        }
    }

    private static boolean isOption(String word) {
        return word.matches("\\w+=.*");
    }

    private static List<Integer> sizes(Options options) {
        if (!options.words().containsKey("members")) {
            return IntStream.rangeClosed(ProtocolCosts.MIN_MEMBERS, ProtocolCosts.MAX_MEMBERS)
                    .boxed()
                    .toList();
        }
        return Arrays.stream(options.text("members", "").split(",", -1))
                .map(word -> RunPlan.number(word, ProtocolCosts.MIN_MEMBERS, ProtocolCosts.MAX_MEMBERS))
                .distinct()
                .sorted()
                .toList();
    }

    private void add(ComparedProtocol protocol) {
        if (!protocol.type().matches("[\\w.-]+")) {
            throw new IllegalArgumentException("'" + protocol.type()
                    + "' is not a valid type of a protocol: use only letters, digits, '.', '-' and '_'");
        }
        if (protocols.stream().anyMatch(other -> other.type().equals(protocol.type()))) {
            throw new IllegalArgumentException(
                    "two protocols have the type '" + protocol.type() + "': change the type in one factory");
        }
        protocols.add(protocol);
    }

    /**
     * Runs the comparison in the simulator, and then with real processes.
     *
     * @throws IllegalStateException if a protocol loses messages, or violates another property
     * @throws IOException if a group does not start, or a file can't be written
     */
    void run(PrintStream out) throws IOException, InterruptedException {
        Files.createDirectories(output);
        // Delete the results of an earlier run, so that they cannot be mistaken for results of this run.
        for (String file : FILES) {
            Files.deleteIfExists(output.resolve(file));
        }
        simulate(out);
        if (processes > 0) {
            runProcesses(out);
        }
    }

    private void simulate(PrintStream out) throws IOException {
        out.printf(
                "Simulator: one message of %d bytes at a time, %d us for each hop, seed %d%n",
                ProtocolCosts.MESSAGE_BYTES, ProtocolCosts.HOP_NANOS / 1_000, seed);
        List<ComparedProtocol> simulated = new ArrayList<>();
        for (ComparedProtocol protocol : protocols) {
            if (protocol.factory().isDeterministic()) {
                simulated.add(protocol);
            } else {
                out.println(protocol.type() + " is not deterministic, so only real processes can measure it");
            }
        }
        List<ResultLine> rows = new ArrayList<>();
        sizes.forEach(members -> simulated.forEach(protocol -> rows.add(simulate(protocol, members))));
        String chart = ScaleChart.draw(
                "Costs of protocols by the size of the group",
                List.of(
                        plot("Frames per message", "frames", rows),
                        plot("Bytes per message", "bytes", rows),
                        plot("Share of the busiest link, %", "busiest_link_pct", rows),
                        plot("Latency, hops", "hops", rows),
                        plot("Pause after the leader crashes, ms", "crash_pause_ms", rows)));
        report("simulator", new ResultTable(rows), chart, out);
    }

    private ResultLine simulate(ComparedProtocol protocol, int members) {
        ProtocolCosts costs = ProtocolCosts.measure(protocol.factory(), members, seed);
        return new ResultLine()
                .add("protocol", protocol.type())
                .add("members", members)
                .add("frames", costs.frames(), 2)
                .add("bytes", costs.bytes(), 0)
                .add("busiest_link_pct", 100 * costs.busiestLinkShare(), 1)
                .add("hops", costs.hops(), 2)
                .add("crash_pause_ms", costs.crashPauseNanos() / 1e6, 1);
    }

    private static Plot plot(String title, String key, List<ResultLine> rows) {
        return new Plot(
                title,
                rows.stream()
                        .map(row -> new Point(row.text("protocol"), (int) row.count("members"), row.number(key)))
                        .toList());
    }

    private void runProcesses(PrintStream out) throws IOException, InterruptedException {
        out.printf("%nReal processes on this machine: messages of %d bytes over TCP%n", ProtocolCosts.MESSAGE_BYTES);
        List<ResultLine> rows = new ArrayList<>();
        for (ComparedProtocol protocol : protocols) {
            System.err.println("measuring " + protocol.type());
            ResultLine throughput = runGroup(protocol, Work.ALL);
            ResultLine latency = runGroup(protocol, Work.LAT);
            rows.add(new ResultLine()
                    .add("protocol", protocol.type())
                    .add("members", processes)
                    .add("msgs_s", throughput.text("msgs_s"))
                    .add("p50_us", latency.text("p50_us"))
                    .add("p99_us", latency.text("p99_us")));
        }
        String chart = BarChart.draw(List.of(
                panel("Messages per second, " + processes + " members", "msgs_s", rows),
                panel("Median latency, µs", "p50_us", rows),
                panel("99th percentile of the latency, µs", "p99_us", rows)));
        report("processes", new ResultTable(rows), chart, out);
    }

    private ResultLine runGroup(ComparedProtocol protocol, Work work) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("protocol=" + protocol.type()));
        protocol.jar().ifPresent(jar -> words.add("jar=" + jar));
        for (Map.Entry<String, String> option : options.words().entrySet()) {
            if (RUN_OPTIONS.contains(option.getKey())) {
                words.add(option.getKey() + "=" + option.getValue());
            }
        }
        RunPlan plan =
                new RunPlan(Product.CONSORT_API, work, ProtocolCosts.MESSAGE_BYTES, processes, Options.of(words));
        String logs = "; see the members' messages in " + folders.logs();
        ResultLine line;
        try {
            line = new GroupRun(plan, folders).run();
        } catch (IOException e) {
            throw new IOException("protocol " + protocol.type() + " failed: " + e.getMessage() + logs, e);
        }
        boolean isCorrect = line.text("order").equals("same")
                && Stream.of("bad", "dups", "lost").allMatch(key -> line.count(key) == 0);
        if (!isCorrect) {
            throw new IllegalStateException(
                    "protocol " + protocol.type() + " did not deliver each message once and in order: " + line + logs);
        }
        return line;
    }

    private static Panel panel(String title, String key, List<ResultLine> rows) {
        List<Bar> bars = new ArrayList<>();
        for (ResultLine row : rows) {
            Category category = BASELINES.contains(row.text("protocol")) ? Category.OURS : Category.OTHERS;
            bars.add(new Bar(row.text("protocol"), category, row.number(key), row.number(key), row.number(key)));
        }
        return new Panel(title, bars);
    }

    private void report(String name, ResultTable table, String chart, PrintStream out) throws IOException {
        out.print(table.text());
        Path csv = Files.writeString(output.resolve(name + ".csv"), table.csv());
        Path svg = Files.writeString(output.resolve(name + ".svg"), chart);
        out.println("Wrote " + csv + " and " + svg.getFileName());
    }
}
