package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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

            These results are for three members that run as processes on one machine, %s.
            A result with a range is the median of several runs, in which the products took turns. Every other result says "one run".
            Runs on this machine differ by a fifth or more, so a factor between 0.8 and 1.25 from one run shows no clear difference.

            Three JVMs on few cores spend a long time compiling their code. A run with the option `warm=auto` is therefore measured only when
            the JIT compiler takes less than 5 %% of the processor time. The column *warm-up* shows how long that took, and the column
            *after 15 s* shows the operations per second while the JVMs were still compiling. In other runs, `warm` is a fixed time in milliseconds.

            `itests/benchmarks/run page` generates this page from [performance.txt](performance.txt). To run the benchmarks
            yourself, see [Benchmarks](../internals/benchmarks.md).
            """;

    private static final String LINKS = """

            ## Links with a limited rate

            Between machines, the link is usually the limit. In the next three tables, `tc tbf` limits what each member can send, and each sender tries
            to keep 8 MB outstanding. Without multicast, no protocol can deliver more than n/(n − 1) times the link's rate, or
            the link's rate if there is one sender. That limit includes the headers of TCP and IP, so about 96 % is the most that can be reached.
            The quorum protocol's leader sends everything to both followers, so it can reach only half of that.
            The *small write* increments a counter meanwhile. All products ran without the optimizing JIT compiler here, because it would compete for the two cores.
            """;

    private static final String SUMMARY = """

            ## Summary

            The table compares Consort's best result with the best result of any other product. A factor above 1 means
            that Consort is better. Unless the links are limited or delayed, the members talk over the loopback, where the processors are the limit.

            | | Consort | best other product | factor | runs |
            |---|---|---|---|---|
            %s
            ![Results by product](performance.svg)
            """;

    private static final String AFTER = """

            ## Limits of the comparison

            - **Uniform delivery.** Consort and Raft deliver a message only when it will survive the crash of the member
              that delivers it. JGroups' sequencers do not guarantee this, which saves them a round trip.
            - **Storage.** Unless noted, all data is in memory or in an in-memory file system. jgroups-raft writes its log
              there without fsync.
            - **Hazelcast** keeps each entry on two of the three members, and does not order writes to different keys. Its locks are those of `IMap`,
              which have no fencing tokens. Consort keeps everything on all members.
            - **Asynchronous writes** ran with two threads in the JVM's common pool. With the default on two cores, which is one thread, Hazelcast reached only a tenth of this rate.
            - **Versions.** `itests/benchmarks/pom.xml` lists the releases of the other Java products. etcd is version 3.4, from Debian 12.
            - **Batches.** The machine's speed varies by up to a factor of two between batches, so compare only results within one table.
            - **Idle nodes** ran with the JVM's defaults. Their figures include Consort's crash reporter, a second JVM. Resident
              memory counts the JDK's files once for each JVM, although they are shared; private memory leaves them out.
            - **JVMs.** With three members under load, each had 1 GiB of pre-touched heap and used G1. Otherwise the products ran with their defaults,
              except for the options in the last column.
            - **Two cores.** All three members shared them. With a core for each thread, products that busy-poll would
              gain more than the others.
            """;

    private static final String SILENCE_TABLE = """


            The fault lasts `time` ms. A longer wait means that the product did not resume until the fault was over. Rows
            that name another victim or one direction are [variants](../internals/benchmarks.md#silent-members).

            | | result | range | victim serves again after, ms | most acknowledged writes lost | options |
            |---|---|---|---|---|---|
            """;

    private static final String MEMBERS = "3";

    private static final List<Column> WARM_UP_COLUMNS =
            List.of(new Column("warm-up, s", "warm_s"), new Column("after 15 s, ops/s", "early_msgs_s"));

    /** A set of comparable runs, and the value to compare. */
    private record Topic(String title, String work, String size, String measured, Kind kind) {

        Topic(String title, String work, String size, String measured) {
            this(title, work, size, measured, Kind.PLAIN);
        }

        boolean isMoreBetter() {
            return List.of("msgs_s", "link_pct").contains(measured);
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
        StringBuilder best = new StringBuilder();
        StringBuilder links = new StringBuilder();
        StringBuilder tables = new StringBuilder();
        for (Topic topic : TOPICS) {
            List<ResultLine> runs = page.runs(topic);
            if (!runs.isEmpty()) {
                panels.add(new Panel(
                        topic.title(), runs.stream().map(run -> bar(run, topic)).toList()));
                best.append(compared(topic, runs));
                if (topic.kind() == Kind.SILENCE) {
                    silenceTable(topic, runs, tables);
                } else {
                    table(topic, runs, topic.kind().limitsLinks() ? links : tables);
                }
            }
        }
        if (tables.isEmpty() && links.isEmpty()) {
            throw new IllegalArgumentException(
                    results + " has no run of " + THROUGHPUT.title() + ", or any other that is shown");
        }
        Files.writeString(
                folder.resolve("performance.md"),
                BEFORE.formatted(page.machine)
                        + SUMMARY.formatted(best)
                        + FeatureSection.of(lines)
                        + (links.isEmpty() ? "" : LINKS + links)
                        + tables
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

    private static void table(Topic topic, List<ResultLine> runs, StringBuilder text) {
        List<Column> columns = new ArrayList<>(topic.kind().columns());
        if (runs.stream().anyMatch(run -> run.has("warm_s"))) {
            columns.addAll(0, WARM_UP_COLUMNS);
        }
        text.append("\n## %s\n\n| | result | range | %s | options |\n|---|---|---|%s---|\n"
                .formatted(
                        topic.title(),
                        columns.stream().map(Column::title).collect(Collectors.joining(" | ")),
                        "---|".repeat(columns.size())));
        for (ResultLine run : runs) {
            Bar bar = bar(run, topic);
            text.append("| %s | %s | %s | %s | %s |%n"
                    .formatted(
                            bar.label(),
                            BarChart.format(bar.median()),
                            range(run, bar),
                            columns.stream()
                                    .map(column -> median(run, column.key()))
                                    .collect(Collectors.joining(" | ")),
                            options(run)));
        }
    }

    private static String range(ResultLine run, Bar bar) {
        return run.count("runs") == 1
                ? "one run"
                : "%s to %s in %d runs"
                        .formatted(BarChart.format(bar.min()), BarChart.format(bar.max()), run.count("runs"));
    }

    private static void silenceTable(Topic topic, List<ResultLine> runs, StringBuilder text) {
        text.append("\n## ").append(topic.title()).append(SILENCE_TABLE);
        for (ResultLine run : runs) {
            Bar bar = bar(run, topic);
            String back = run.has("back_ms") ? BarChart.format(Double.parseDouble(median(run, "back_ms"))) : "";
            String never = run.has("never_back") ? " (not back in " + run.text("never_back") + " runs)" : "";
            text.append("| %s | %s | %s | %s | %s | %s |%n"
                    .formatted(
                            bar.label(),
                            BarChart.format(bar.median()),
                            range(run, bar),
                            (back + never).strip(),
                            Math.round(Double.parseDouble(run.text("lost").replaceAll(".*\\.\\.|]", ""))),
                            options(run)));
        }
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

    /**
     * Returns a table row that compares Consort's best result with the best result of the other products, or an empty
     * string if either is missing.
     */
    private static String compared(Topic topic, List<ResultLine> runs) {
        boolean hasPublicApi = runs.stream().anyMatch(run -> run.text("peer").equals("consort-api"));
        List<ResultLine> comparable = runs.stream()
                .filter(run -> !(hasPublicApi && isInHost(run)))
                .filter(run -> !isPipelined(run))
                .filter(run -> !(run.has("groups") && run.has("warm")))
                .filter(run -> topic.kind() != Kind.SILENCE
                        || topic.kind().labelSuffix(run).isEmpty())
                .toList();
        Optional<ResultLine> ours = best(topic, comparable, Category.OURS);
        Optional<ResultLine> others = best(topic, comparable, Category.OTHERS);
        if (topic.kind() == Kind.PACED || topic.kind() == Kind.SCALED || ours.isEmpty() || others.isEmpty()) {
            return "";
        }
        Bar consort = bar(ours.get(), topic);
        Bar other = bar(others.get(), topic);
        double times = consort.median() / other.median();
        long count = Math.min(ours.get().count("runs"), others.get().count("runs"));
        return "| %s | %s (%s) | %s (%s) | **%s** | %s |%n"
                .formatted(
                        topic.title(),
                        BarChart.format(consort.median()),
                        consort.label(),
                        BarChart.format(other.median()),
                        other.label(),
                        String.format(Locale.ROOT, "%.2f", topic.isMoreBetter() ? times : 1 / times),
                        count == 1 ? "one run" : "medians of " + count);
    }

    /** Prefers the results with the most runs, so that a single lucky run does not displace a median. */
    private static Optional<ResultLine> best(Topic topic, List<ResultLine> runs, Category category) {
        return runs.stream()
                .filter(run -> bar(run, topic).category() == category)
                .max(Comparator.<ResultLine>comparingLong(run -> run.count("runs"))
                        .thenComparingDouble(run -> bar(run, topic).median() * (topic.isMoreBetter() ? 1 : -1)));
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
