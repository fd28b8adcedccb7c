package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
            They are from one batch, in which the products ran alternately. The option `warm` is the warm-up in milliseconds.
            `itests/benchmarks/run page` generates this page from [performance.txt](performance.txt). To run the benchmarks
            yourself, see [Benchmarks](../internals/benchmarks.md).
            """;

    private static final String LINKS = """

            Between machines, the link is usually the limit. In the first tables, `tc tbf` limits what each member can send, and each sender tries
            to keep 8 MB outstanding. Without multicast, no protocol can deliver more than n/(n − 1) times the link's rate, or
            the link's rate if there is one sender. That limit includes the headers of TCP and IP, so about 96 % is the most that can be reached.
            The quorum protocol's leader sends everything to both followers, so it can reach only half of that.
            The *small write* increments a counter meanwhile. All products ran without the optimizing JIT compiler here, because it would compete for the two cores.
            """;

    private static final String SUMMARY = """

            ## Summary
            %s
            The table compares Consort's best median with the best median of any other product. A factor above 1 means
            that Consort is better. Unless the links are limited or delayed, the members talk over the loopback, where the processors are the limit.

            | | Consort | best other product | factor |
            |---|---|---|---|
            %s
            ![Medians by product](performance.svg)
            """;

    private static final String HEADLINE = """

            **Through its public API, Consort orders %s times as many messages as %s:** %s per second
            against %s. All members send 1 KiB with `Group.submit` over the ring, and receive with a `GroupListener`.
            Consort was warmed up for %d s, and JGroups for %d s. Until the JVMs have compiled their code, both are slower.
            """;

    private static final String AFTER = """

            ## Limits of the comparison

            - **Uniform delivery.** Consort and Raft deliver a message only when it will survive the crash of the member
              that delivers it. JGroups' sequencers do not guarantee this, which saves them a round trip.
            - **Storage.** Unless noted, all data is in memory or in an in-memory file system. jgroups-raft writes its log
              there without fsync.
            - **Hazelcast** keeps each entry on two of the three members, and does not order writes to different keys. Its locks are those of `IMap`,
              which have no fencing tokens. Consort keeps everything on all members.
            - **Batches.** The machine's speed varies by up to a factor of two between batches, and by a fifth or more between runs.
              Where a row has one run, a factor between 0.8 and 1.25 shows no clear difference.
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

            | | median | min … max | victim serves again after, ms | most acknowledged writes lost | runs | options |
            |---|---|---|---|---|---|---|
            """;

    private static final String MEMBERS = "3";

    /** The middle of an early measurement. */
    private static final long EARLY_MILLIS = 15_000;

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
        /** Three members, as fast as they can. */
        PLAIN,
        /** With a log on disk; only durable writes are acknowledged. */
        DURABLE,
        /** At a fixed rate. */
        PACED,
        /** Another number of members. */
        SCALED,
        /** Like {@link #PLAIN}, while the JVMs still compile. */
        EARLY,
        /** Over links with delay and loss. */
        LOSSY,
        /** The same at a fixed rate. */
        LOSSY_PACED,
        /** Over links of 100 Mbit/s. */
        LINK,
        /** Over links of another rate. */
        OTHER_LINK,
        /** Nobody uses the nodes. */
        IDLE,
        /** A member falls silent, in a group of any size. */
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
            if (run.has("warm") && run.has("meas") && run.count("warm") + run.count("meas") / 2 == EARLY_MILLIS) {
                return EARLY;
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
                case EARLY -> run.text("jvm").contains("Inline") ? ", less inlining" : "";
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
            new Topic(
                    "All members send 1 KiB, 15 s after the start: messages per second",
                    "all",
                    "1024",
                    "msgs_s",
                    Kind.EARLY),
            new Topic("One member sends 1 KiB: messages per second", "one", "1024", "msgs_s"),
            new Topic("All members send 100 bytes: messages per second", "all", "100", "msgs_s"),
            new Topic("All members send 16 KiB: messages per second", "all", "16384", "msgs_s"),
            new Topic("All members send 1 MiB: messages per second", "all", "1048576", "msgs_s"),
            new Topic(
                    "Larger groups, all members send 1 KiB: messages per second", "all", "1024", "msgs_s", Kind.SCALED),
            new Topic("At a fixed rate, 1 KiB: median latency in µs", "all", "1024", "p50_us", Kind.PACED),
            new Topic("At a fixed rate, 1 KiB: 99.9th percentile latency in µs", "all", "1024", "p999_us", Kind.PACED),
            new Topic("One message outstanding: median latency in µs", "lat", "1024", "p50_us"),
            new Topic("Writes to a map, 16 threads per member: writes per second", "put", "1024", "msgs_s"),
            new Topic(
                    "The same with the log on disk (fsync): writes per second", "put", "1024", "msgs_s", Kind.DURABLE),
            new Topic("Lock and unlock, 16 threads per member: pairs per second", "lock", "100", "msgs_s"),
            new Topic("kill -9 of the leader: ms without deliveries", "fail", "1024", "gap_ms"),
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

    /** Reads the file of results, and writes into the folder. */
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
                        + (links.isEmpty() ? "" : LINKS + links)
                        + SUMMARY.formatted(page.headline(), best)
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

    /**
     * Compares the default stack, as an application uses it, with the fastest JGroups. Empty unless both were measured.
     */
    private String headline() {
        Topic topic = THROUGHPUT;
        List<ResultLine> runs = runs(topic);
        Optional<ResultLine> ours = runs.stream()
                .filter(run -> bar(run, topic).label().equals(NAMES.get("consort-api")))
                .reduce((slower, faster) -> faster);
        Optional<ResultLine> theirs = runs.stream()
                .filter(run -> run.text("peer").startsWith("jgroups-tcp"))
                .reduce((slower, faster) -> faster);
        if (ours.isEmpty() || theirs.isEmpty()) {
            return "";
        }
        Bar consort = bar(ours.get(), topic);
        Bar jgroups = bar(theirs.get(), topic);
        return HEADLINE.formatted(
                BarChart.format(consort.median() / jgroups.median()),
                jgroups.label(),
                BarChart.format(consort.median()),
                BarChart.format(jgroups.median()),
                warmUpSeconds(ours.get()),
                warmUpSeconds(theirs.get()));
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

    /** Sorted with the best run last. */
    private List<ResultLine> runs(Topic topic) {
        return summary.lines().stream()
                .map(ResultLine::parse)
                .filter(topic::isOf)
                .sorted(Comparator.comparingDouble(run -> bar(run, topic).median()))
                .toList();
    }

    private static void table(Topic topic, List<ResultLine> runs, StringBuilder text) {
        List<Column> columns = topic.kind().columns();
        text.append("\n## %s\n\n| | median | min … max | %s | runs | options |\n|---|---|---|---|---|---|---|---|\n"
                .formatted(topic.title(), columns.stream().map(Column::title).collect(Collectors.joining(" | "))));
        for (ResultLine run : runs) {
            Bar bar = bar(run, topic);
            text.append("| %s | %s | %s … %s | %s | %s | %s |%n"
                    .formatted(
                            bar.label(),
                            BarChart.format(bar.median()),
                            BarChart.format(bar.min()),
                            BarChart.format(bar.max()),
                            columns.stream()
                                    .map(column -> median(run, column.key()))
                                    .collect(Collectors.joining(" | ")),
                            run.text("runs"),
                            options(run)));
        }
    }

    private static void silenceTable(Topic topic, List<ResultLine> runs, StringBuilder text) {
        text.append("\n## ").append(topic.title()).append(SILENCE_TABLE);
        for (ResultLine run : runs) {
            Bar bar = bar(run, topic);
            String back = run.has("back_ms") ? BarChart.format(Double.parseDouble(median(run, "back_ms"))) : "";
            String never = run.has("never_back") ? " (not back in " + run.text("never_back") + " runs)" : "";
            text.append("| %s | %s | %s … %s | %s | %s | %s | %s |%n"
                    .formatted(
                            bar.label(),
                            BarChart.format(bar.median()),
                            BarChart.format(bar.min()),
                            BarChart.format(bar.max()),
                            (back + never).strip(),
                            Math.round(Double.parseDouble(run.text("lost").replaceAll(".*\\.\\.|]", ""))),
                            run.text("runs"),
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

    /** Whether a model counts the deliveries. The workloads on a map always use the public API. */
    private static boolean isInHost(ResultLine run) {
        return List.of("consort", "consort-quorum", "consort-ratis").contains(run.text("peer"))
                && List.of("all", "one", "lat", "fail").contains(run.text("work"));
    }

    /** Distinguishes two runs of the same product. */
    private static String variant(ResultLine run) {
        String over = run.has("transport") ? " over " + run.text("transport") : "";
        String sender = run.text("sender").equals("leader") ? ", from the leader" : "";
        String secured = run.has("security") ? ", " + run.text("security") : "";
        return over + secured + sender + (isPipelined(run) ? ", " + run.text("window") + " outstanding" : "");
    }

    /** Whether threads write without waiting for the previous write. */
    private static boolean isPipelined(ResultLine run) {
        return run.text("work").equals("put") && run.number("window") > 1;
    }

    /** Compares Consort's best result with the best of the other products; empty if either is missing. */
    private static String compared(Topic topic, List<ResultLine> runs) {
        boolean hasPublicApi = runs.stream().anyMatch(run -> run.text("peer").equals("consort-api"));
        List<Bar> bars = runs.stream()
                .filter(run -> !(hasPublicApi && isInHost(run)))
                .filter(run -> !isPipelined(run))
                .filter(run -> !(run.has("groups") && run.has("warm")))
                .filter(run -> (topic.kind() != Kind.SILENCE && topic.kind() != Kind.EARLY)
                        || topic.kind().labelSuffix(run).isEmpty())
                .map(run -> bar(run, topic))
                .toList();
        boolean isMoreBetter = List.of("msgs_s", "link_pct").contains(topic.measured());
        Comparator<Bar> better = Comparator.comparingDouble(bar -> isMoreBetter ? bar.median() : -bar.median());
        Optional<Bar> ours =
                bars.stream().filter(bar -> bar.category() == Category.OURS).max(better);
        Optional<Bar> others =
                bars.stream().filter(bar -> bar.category() == Category.OTHERS).max(better);
        if (topic.kind() == Kind.PACED || topic.kind() == Kind.SCALED || ours.isEmpty() || others.isEmpty()) {
            return "";
        }
        double times = ours.get().median() / others.get().median();
        return "| %s | %s (%s) | %s (%s) | **%s** |%n"
                .formatted(
                        topic.title(),
                        BarChart.format(ours.get().median()),
                        ours.get().label(),
                        BarChart.format(others.get().median()),
                        others.get().label(),
                        BarChart.format(isMoreBetter ? times : 1 / times));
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
