package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.benchmarks.BarChart.Bar;
import org.consort.benchmarks.BarChart.Category;
import org.consort.benchmarks.BarChart.Panel;

/** Writes the results of a batch: {@code performance.md}, its chart and the raw lines. */
final class ResultsPage {

    private static final String MACHINE = "# machine ";

    /** Display names that differ from the names on the command line. */
    private static final Map<String, String> NAMES = Map.ofEntries(
            Map.entry("consort", "Consort, ring"),
            Map.entry("consort-quorum", "Consort, quorum"),
            Map.entry("consort-ratis", "Consort, Ratis"),
            Map.entry("consort-api", "Consort, ring"),
            Map.entry("ring", "bare ring, no order"),
            Map.entry("jgroups-tcp", "JGroups SEQUENCER"),
            Map.entry("jgroups-tcp-seq2", "JGroups SEQUENCER2"),
            Map.entry("jgroups", "JGroups"),
            Map.entry("consort-etcd", "Consort, etcd front end"),
            Map.entry("hazelcast", "Hazelcast"),
            Map.entry("zookeeper", "ZooKeeper"));

    private static final String BEFORE = """
            # Performance

            Three members ran as processes on one machine, %s. Unless a table names a link or a delay, they talked over the loopback.
            A result with a range is the median of several runs, in which the products took turns. A difference of less than a quarter
            between single runs can be noise. The machine's speed also varies between tables, by up to a factor of two.

            A run with `warm=auto` is measured once the JIT compiler takes less than 5 %% of the processor time. The column *warm-up* shows
            how long that took, and *after 15 s* shows the rate before then. [Benchmarks](../internals/benchmarks.md) explains the other options, and has the commands.
            `itests/benchmarks/run page` generates this page from [performance.txt](performance.txt).

            ![Results by product](performance.svg)
            """;

    private static final String LINKS = """

            ## Links with a limited rate

            In the next three tables, `tc tbf` limits what each member can send, and each sender tries to keep 8 MB outstanding.
            The *limit* is what a protocol without multicast can deliver: n/(n − 1) times the link's rate, or the link's rate if there is one sender.
            The headers of TCP and IP take 4 % of it. The quorum protocol can reach only half, because its leader sends everything to both followers.
            The *small write* increments a counter meanwhile. The optimizing JIT compiler was off, because it would compete for the cores.
            """;

    private static final String AFTER = """

            ## Limits of the comparison

            - **Uniform delivery.** Consort and Raft deliver a message only when it will survive the crash of the member
              that delivers it. JGroups' sequencers do not guarantee this, which saves them a round trip.
            - **Storage.** Unless noted, all data is in memory or in an in-memory file system.
            - **Hazelcast** keeps each entry on two of the three members, and does not order writes to different keys. Its locks are those of `IMap`,
              which have no fencing tokens. Its asynchronous writes need two threads in the JVM's common pool.
            - **Versions.** `itests/benchmarks/pom.xml` lists the releases of the other Java products. etcd is version 3.4.
            - **Idle nodes** ran with the JVM's defaults. Their figures include Consort's crash reporter, a second JVM. Resident
              memory counts the JDK's shared files once for each JVM; private memory leaves them out.
            - **JVMs** under load had 1 GiB of pre-touched heap and used G1. The products ran with their defaults, except for the listed options.
            - **Cores.** With a core for each thread, products that busy-poll would gain more than the others.
            """;

    private static final String SILENCE_TEXT =
            "The fault lasts `time` ms. A longer wait means that the product did not resume until the fault was over.\n\n";

    private static final String ONE_RUN = "one run";

    private static final String MEMBERS = "3";

    private static final List<Column> WARM_UP_COLUMNS =
            List.of(new Column("warm-up, s", "warm_s"), new Column("after 15 s, ops/s", "early_msgs_s"));

    /** A set of comparable runs, and the value to compare. */
    private record Topic(String title, String work, String size, String measured, Kind kind) {

        Topic(String title, String work, String size, String measured) {
            this(title, work, size, measured, Kind.PLAIN);
        }

        boolean isOf(ResultLine run) {
            return run.text("work").equals(work)
                    && run.text(kind == Kind.IDLE ? "groups" : "size").equals(size)
                    && run.has(measured)
                    && Kind.of(run) == kind;
        }
    }

    private record Column(String title, String key) {}

    private enum Kind {
        /** Runs in which three members send as fast as they can. */
        PLAIN,
        /** Runs with a log on disk, in which a write is acknowledged only when it is durable. */
        DURABLE,
        /** Runs in which the members send at a fixed rate. */
        PACED,
        /** Benchmark runs with a group size other than three. */
        SCALED,

        /** Benchmark runs over links with delay and packet loss. */
        LOSSY,
        /** Runs at a fixed message rate over links with delay and packet loss. */
        LOSSY_PACED,
        /** Benchmark runs over links that are limited to 100 Mbit/s. */
        LINK,
        /** Runs over links that are limited to a bandwidth other than 100 Mbit/s. */
        OTHER_LINK,
        /** Benchmark runs that measure idle nodes. */
        IDLE,
        /** Runs in which a member is paused or cut off from the network, in a group of any size. */
        SILENCE;

        static Kind of(ResultLine run) {
            if (List.of("pause", "cut").contains(run.text("work"))) {
                return SILENCE;
            }
            if (run.text("work").startsWith("idle")) {
                return IDLE;
            }
            if (run.has("link")) {
                return run.count("link") == 100 ? LINK : OTHER_LINK;
            }
            if (run.has("delay") || run.has("loss")) {
                return run.has("rate") ? LOSSY_PACED : LOSSY;
            }

            if (run.text("disk").equals("yes")) {
                return DURABLE;
            }
            if (run.has("rate") && !run.text("work").equals("fail")) {
                return PACED;
            }
            return run.has("n") && !run.text("n").equals(MEMBERS) ? SCALED : PLAIN;
        }

        boolean limitsLinks() {
            return this == LINK || this == OTHER_LINK;
        }

        List<Column> columns() {
            Column processor = new Column("CPU, µs/op", "cpu_us_op");
            return switch (this) {
                case IDLE ->
                    List.of(
                            new Column("resident, MiB", "rss_mb"),
                            new Column("of that private, MiB", "private_mb"),
                            new Column("threads", "thread_count"));
                case LINK, OTHER_LINK ->
                    List.of(
                            new Column("MB/s", "mb_s"),
                            new Column("a message's latency, µs", "p50_us"),
                            new Column("a small write, ms", "write_ms"));
                case LOSSY, LOSSY_PACED ->
                    List.of(
                            processor,
                            new Column("messages per second", "msgs_s"),
                            new Column("median latency, µs", "p50_us"));
                default ->
                    List.of(
                            processor,
                            new Column("allocation, bytes/op", "alloc_b_op"),
                            new Column("longest JVM pause, ms", "stopped_max_ms"));
            };
        }

        /** The part of a label after the product's name. */
        String labelSuffix(ResultLine run) {
            return switch (this) {
                case PLAIN, DURABLE, LINK -> "";
                case OTHER_LINK -> ", " + run.text("link") + " Mbit/s";

                case LOSSY, LOSSY_PACED -> run.has("loss") ? ", " + run.text("loss") + " % loss" : "";
                case IDLE -> run.has("groups") ? ", after " + warmUpSeconds(run) + " s" : "";
                case PACED -> ", " + BarChart.format(run.number("rate")) + "/s";
                case SCALED -> ", " + run.text("n") + " members";
                case SILENCE ->
                    (run.text("n").equals(MEMBERS) ? "" : SCALED.labelSuffix(run))
                            + (run.has("victim") ? ", " + run.text("victim") : "")
                            + (run.has("drop") ? ", drop " + run.text("drop") : "");
            };
        }
    }

    private static final Topic THROUGHPUT =
            new Topic("All members send 1 KiB: messages per second", "all", "1024", "msgs_s");

    private static final List<Topic> TOPICS = List.of(
            new Topic("All members send 32 KB at 100 Mbit/s: % of the limit", "all", "32000", "link_pct", Kind.LINK),
            new Topic(
                    "One of five members sends 1 MB at a time: % of the limit", "one", "32000", "link_pct", Kind.LINK),
            new Topic(
                    "All members send 32 KB over faster links: % of the limit",
                    "all", "32000", "link_pct", Kind.OTHER_LINK),
            new Topic(
                    "One message outstanding, 5 ms of delay each way: median latency in µs",
                    "lat",
                    "1024",
                    "p50_us",
                    Kind.LOSSY),
            THROUGHPUT,
            new Topic("One member sends 1 KiB: messages per second", "one", "1024", "msgs_s"),
            new Topic("All members send 100 bytes: messages per second", "all", "100", "msgs_s"),
            new Topic("All members send 16 KiB: messages per second", "all", "16384", "msgs_s"),
            new Topic("All members send 1 MiB: messages per second", "all", "1048576", "msgs_s"),
            new Topic(
                    "Larger groups, all members send 1 KiB: messages per second", "all", "1024", "msgs_s", Kind.SCALED),
            new Topic("At a fixed rate, 1 KiB: median latency in µs", "all", "1024", "p50_us", Kind.PACED),
            new Topic("At a fixed rate, 1 KiB: 99.9th percentile latency in µs", "all", "1024", "p999_us", Kind.PACED),
            new Topic("One message outstanding: median latency in µs", "lat", "1024", "p50_us"),
            new Topic("Blocking writes to a map, 16 threads per member: writes per second", "put", "1024", "msgs_s"),
            new Topic("Reads of a map, 16 threads per member: reads per second", "read", "1024", "msgs_s"),
            new Topic("Asynchronous writes to a map: writes per second", "put-async", "1024", "msgs_s"),
            new Topic(
                    "Blocking writes with the log on disk (fsync): writes per second",
                    "put",
                    "1024",
                    "msgs_s",
                    Kind.DURABLE),
            new Topic("Lock and unlock, 16 threads per member: pairs per second", "lock", "100", "msgs_s"),
            new Topic("kill -9 of the leader: ms without deliveries", "fail", "1024", "gap_ms"),
            new Topic("kill -9 of a lock's holder: ms until the next holder", "handover", "100", "handover_ms"),
            new Topic(
                    "SIGSTOP of the leader: longest wait of a client in ms", "pause", "1024", "wait_ms", Kind.SILENCE),
            new Topic("The leader is cut off: longest wait of a client in ms", "cut", "1024", "wait_ms", Kind.SILENCE),
            new Topic("Protocol change under full load: pause in ms", "switch", "1024", "pause_p50_ms"),
            new Topic("Links with delay and loss: messages per second", "all", "1024", "msgs_s", Kind.LOSSY),
            new Topic(
                    "Links with delay and loss, at a fixed rate: 99th percentile latency in µs",
                    "all",
                    "1024",
                    "p99_us",
                    Kind.LOSSY_PACED),
            new Topic("An idle store of three nodes: % of a core per node", "idle-store", "", "cpu_pct", Kind.IDLE),
            new Topic("100 idle groups on two nodes: % of a core per node", "idle", "100", "cpu_pct", Kind.IDLE),
            new Topic("The example of the README, idle: % of a core per node", "idle", "", "cpu_pct", Kind.IDLE));

    private final Summary summary = new Summary();
    private String machine = "type unknown";

    private ResultsPage() {}

    /** Reads the results file, and writes the page, its chart and the raw lines into the folder. */
    static void write(Path results, Path folder) throws IOException {
        ResultsPage page = new ResultsPage();
        List<String> lines = Files.readAllLines(results);
        for (String line : lines) {
            if (line.startsWith(MACHINE)) {
                page.machine = line.substring(MACHINE.length());
            }
            page.summary.add(line);
        }
        List<Panel> panels = new ArrayList<>();
        StringBuilder links = new StringBuilder();
        StringBuilder tables = new StringBuilder();
        for (Topic topic : TOPICS) {
            List<ResultLine> runs = page.runs(topic);
            if (!runs.isEmpty()) {
                panels.add(new Panel(
                        topic.title(), runs.stream().map(run -> bar(run, topic)).toList()));
                table(topic, runs, topic.kind().limitsLinks() ? links : tables);
            }
        }
        if (tables.isEmpty() && links.isEmpty()) {
            throw new IllegalArgumentException(
                    results + " has no run of " + THROUGHPUT.title() + ", or any other that is shown");
        }
        Files.writeString(
                folder.resolve("performance.md"),
                BEFORE.formatted(page.machine)
                        + (links.isEmpty() ? "" : LINKS + links)
                        + tables
                        + FeatureSection.of(lines)
                        + AFTER);
        Files.writeString(folder.resolve("performance.svg"), BarChart.draw(panels));
        Files.write(folder.resolve("performance.txt"), lines);
    }

    private static String name(ResultLine run) {
        return run.has("protocol")
                ? "Consort, " + run.text("protocol")
                : NAMES.getOrDefault(run.text("peer"), run.text("peer"));
    }

    private static long warmUpSeconds(ResultLine run) {
        return Math.round((run.has("warm") ? run.number("warm") : RunPlan.WARM_MILLIS) / 1000.0);
    }

    /** Describes the current machine for the page. */
    static String machine() {
        return "%d cores, %s, Java %s"
                .formatted(
                        Runtime.getRuntime().availableProcessors(),
                        processor().orElse(System.getProperty("os.arch")),
                        Runtime.version().feature());
    }

    private static Optional<String> processor() {
        try {
            return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                    .filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst();
        } catch (IOException elsewhere) {
            return Optional.empty();
        }
    }

    /** Returns the topic's runs in ascending order of their median. */
    private List<ResultLine> runs(Topic topic) {
        return summary.lines().stream()
                .map(ResultLine::parse)
                .filter(topic::isOf)
                .sorted(Comparator.comparingDouble(run -> bar(run, topic).median()))
                .toList();
    }

    /** Appends a topic's table. It has no empty columns, and what all of its runs have in common stands below it. */
    private static void table(Topic topic, List<ResultLine> runs, StringBuilder text) {
        Map<String, List<String>> columns = new LinkedHashMap<>();
        cells(topic)
                .forEach((title, cell) ->
                        columns.put(title, runs.stream().map(cell).toList()));
        columns.values().removeIf(cells -> cells.stream().allMatch(String::isEmpty));
        List<String> notes = new ArrayList<>();
        if (columns.remove("range", Collections.nCopies(runs.size(), ONE_RUN))) {
            notes.add("One run each.");
        }
        String options = options(runs.get(0));
        if (columns.remove("options", Collections.nCopies(runs.size(), options))) {
            notes.add("Options: " + options + ".");
        }

        text.append("\n## %s\n\n%s| | %s |\n|---|%s\n"
                .formatted(
                        topic.title(),
                        topic.kind() == Kind.SILENCE ? SILENCE_TEXT : "",
                        String.join(" | ", columns.keySet()),
                        "---|".repeat(columns.size())));
        for (int row = 0; row < runs.size(); row++) {
            text.append("| ").append(bar(runs.get(row), topic).label());
            for (List<String> cells : columns.values()) {
                text.append(" | ").append(cells.get(row));
            }
            text.append(" |\n");
        }
        text.append(notes.isEmpty() ? "" : "\n" + String.join(" ", notes) + "\n");
    }

    /** Returns the title of each possible column of a topic, with the function that fills it. */
    private static Map<String, Function<ResultLine, String>> cells(Topic topic) {
        Map<String, Function<ResultLine, String>> cells = new LinkedHashMap<>();
        cells.put("result", run -> BarChart.format(bar(run, topic).median()));
        cells.put("range", run -> range(run, bar(run, topic)));
        if (topic.kind() == Kind.SILENCE) {
            cells.put("victim serves again after, ms", ResultsPage::returnMillis);
            cells.put("most acknowledged writes lost", ResultsPage::mostLost);
        } else {
            Stream.concat(WARM_UP_COLUMNS.stream(), topic.kind().columns().stream())
                    .filter(column -> !column.key().equals(topic.measured()))
                    .forEach(column -> cells.put(column.title(), run -> median(run, column.key())));
        }
        cells.put("options", ResultsPage::options);
        return cells;
    }

    private static String range(ResultLine run, Bar bar) {
        return run.count("runs") == 1
                ? ONE_RUN
                : "%s to %s in %d runs"
                        .formatted(BarChart.format(bar.min()), BarChart.format(bar.max()), run.count("runs"));
    }

    private static String returnMillis(ResultLine run) {
        String back = run.has("back_ms") ? BarChart.format(Double.parseDouble(median(run, "back_ms"))) : "";
        String never = run.has("never_back") ? " (not back in " + run.text("never_back") + " runs)" : "";
        return (back + never).strip();
    }

    private static String mostLost(ResultLine run) {
        return String.valueOf(Math.round(Double.parseDouble(run.text("lost").replaceAll(".*\\.\\.|]", ""))));
    }

    private static String median(ResultLine run, String key) {
        return run.text(key).replaceAll("\\[.*", "");
    }

    private static Bar bar(ResultLine run, Topic topic) {
        String[] values = run.text(topic.measured()).split("\\[|\\.\\.|]");
        String peer = run.text("peer");

        return new Bar(
                name(run) + variant(run) + topic.kind().labelSuffix(run) + (isInHost(run) ? ", in the host" : ""),
                peer.startsWith("consort") ? Category.OURS : peer.equals("ring") ? Category.LIMIT : Category.OTHERS,
                Double.parseDouble(values[1]),
                Double.parseDouble(values[0]),
                Double.parseDouble(values[2]));
    }

    /**
     * Returns true if the run counted deliveries in a model instead of through the public API. The map workloads always
     * use the public API.
     */
    private static boolean isInHost(ResultLine run) {
        return List.of("consort", "consort-quorum", "consort-ratis").contains(run.text("peer"))
                && List.of("all", "one", "lat", "fail").contains(run.text("work"));
    }

    /** Returns the part of a label that distinguishes runs of the same product with different options. */
    private static String variant(ResultLine run) {
        String over = run.has("transport") ? " over " + run.text("transport") : "";
        String sender = run.text("sender").equals("leader") ? ", from the leader" : "";
        String secured = run.has("security") ? ", " + run.text("security") : "";
        return over + secured + sender + (isPipelined(run) ? ", " + run.text("window") + " outstanding" : "");
    }

    /** Returns true if the run's threads write without waiting for their previous write to complete. */
    private static boolean isPipelined(ResultLine run) {
        return run.text("work").equals("put") && run.number("window") > 1;
    }

    private static String options(ResultLine run) {
        List<String> told = List.of(
                "peer", "work", "size", "n", "rate", "runs", "transport", "security", "disk", "protocol", "link");
        StringBuilder options = new StringBuilder();
        for (Map.Entry<String, String> word : run.words().entrySet()) {
            if (word.getKey().equals("runs")) {
                break;
            }
            if (!told.contains(word.getKey())) {
                options.append(options.isEmpty() ? "`" : " ")
                        .append(word.getKey())
                        .append('=')
                        .append(word.getValue());
            }
        }
        return options.isEmpty() ? "" : options.append('`').toString();
    }
}
