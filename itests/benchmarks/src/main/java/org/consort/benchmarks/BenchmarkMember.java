package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.consort.processes.Await;

/**
 * One member process: takes commands on its standard input, answers on its standard output. See
 * {@link MemberProcesses}.
 */
final class BenchmarkMember {

    /**
     * How long to wait after the measurement interval, so that messages that were still in flight at its end are
     * counted.
     */
    private static final Duration AFTER_WINDOW = Duration.ofMillis(300);

    private static final Duration WRITE_PAUSE = Duration.ofMillis(50);

    private final RunPlan plan;
    private final PrintStream out;
    private final SendWindow window;
    private final DeliveryMeter meter;
    private final ProductAdapter adapter;
    private final Sender sender;
    private boolean sends;
    private long killedAt;
    private long goneAt;

    private BenchmarkMember(RunPlan plan, MemberLocation location, PrintStream out) throws Exception {
        this.plan = plan;
        this.out = out;
        window = new SendWindow(plan.window());
        meter = new DeliveryMeter(location, window, plan.work());
        adapter = plan.product().factory().join(location, meter);
        sender = new Sender(adapter, window, location.index(), plan.size());
    }

    /**
     * Runs the member. The arguments are the member's index, the base port, the member's folder, and then the arguments
     * of the run.
     */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        try {
            List<String> words = Arrays.asList(arguments);
            RunPlan plan = RunPlan.of(words.subList(3, words.size()));
            Path folder = Files.createDirectories(Path.of(words.get(2)));
            int index = Integer.parseInt(words.get(0));
            int basePort = Integer.parseInt(words.get(1));
            MemberLocation location =
                    new MemberLocation(index, plan.members(), basePort, folder, plan.options(), plan.isIsolated());
            if (plan.work().isSilence()) {
                new SilenceMember(plan, location, out).runCommands();
            } else if (plan.work().isOnMap()) {
                new MapBenchmarkMember(plan, location, out).runCommands();
            } else {
                new BenchmarkMember(plan, location, out).runCommands();
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace(System.err);
            out.println("FAILED " + e);
        }
        // Halt without an orderly shutdown. Products differ in how long a shutdown takes, and no result depends on it.
        Runtime.getRuntime().halt(0);
    }

    private void runCommands() throws IOException {
        out.println("READY");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null && !line.equals("QUIT"); line = in.readLine()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "LEADER" -> out.println("LEADER " + adapter.isLeader());
                case "GO" -> start(Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
                case "MEASURE" -> measure(Long.parseLong(words[1]));
                case "STOP" -> sender.stop();
                case "TALLY" -> out.println("TALLY " + tally());
                case "KILLED" -> killed(Long.parseLong(words[1]), Long.parseLong(words[2]));
                case "PROGRESS" ->
                    out.println("PROGRESS " + (meter.log().recovered(goneAt).isPresent()));
                case "GAP" -> out.println("GAP " + gap());
                case "SWITCH" -> switches(Integer.parseInt(words[1]), Long.parseLong(words[2]));
                case "GAPS" -> out.println("GAPS " + gaps(TimeSpan.read(words[1])));
                case "PAUSES" -> out.println("PAUSES " + adapter.pauses());
                default -> throw new IOException("unknown command: " + line);
            }
        }
    }

    private void killed(long at, long gone) {
        killedAt = at;
        goneAt = gone;
    }

    private void start(long startNanos, boolean mustSend) {
        sends = mustSend;
        if (sends) {
            sender.start(startNanos, startNanos + plan.unthrottledNanos(), plan.ratePerMember());
        }
    }

    private void measure(long from) {
        long until = from + plan.measuredNanos();
        // This extra call loads the classes that it needs before the measurement begins.
        count();
        Await.sleepUntil(from);
        meter.latencies().measure(true);
        Count before = count();
        MemoryWatch memory = new MemoryWatch();
        if (plan.memoryNanos() > 0) {
            memory.watch(from, until, plan.memoryNanos());
        }
        Histogram writes = Latencies.histogram();
        if (plan.linkMbits() > 0) {
            adapter.smallWrite().ifPresent(write -> time(write, writes, until));
        }
        Await.sleepUntil(until);
        meter.latencies().measure(false);
        Count after = count();
        Await.sleepUntil(until + AFTER_WINDOW.toNanos());
        ResultLine line = result(before, after).addAll(memory.line());
        out.println("RESULT "
                + (writes.getTotalCount() == 0
                        ? line
                        : line.add("write_ms", writes.getValueAtPercentile(50) / 1e6, 1)));
    }

    private static void time(Runnable write, Histogram times, long untilNanos) {
        for (long beganNanos = System.nanoTime(); beganNanos < untilNanos; beganNanos = System.nanoTime()) {
            write.run();
            times.recordValue(System.nanoTime() - beganNanos);
            Await.sleepUntil(Math.min(untilNanos, System.nanoTime() + WRITE_PAUSE.toNanos()));
        }
    }

    private void switches(int times, long restMillis) {
        try {
            out.println("SWITCHED " + new ProtocolChanges(adapter).run(times, restMillis * 1_000_000));
        } catch (Exception e) {
            e.printStackTrace(System.err);
            out.println("FAILED " + e);
        }
    }

    /** Returns the longest gap between deliveries in each time span, in microseconds and separated by commas. */
    private String gaps(List<TimeSpan> spans) {
        meter.total();
        return spans.stream()
                .map(span -> String.valueOf(meter.gaps().longest(span.from(), span.until()) / 1000))
                .collect(Collectors.joining(","));
    }

    private Count count() {
        return new Count(
                System.nanoTime(),
                meter.total(),
                window.delivered(),
                MemoryWatch.allocatedBytes(),
                adapter.disruptions());
    }

    private ResultLine result(Count before, Count after) {
        double seconds = (after.nanos - before.nanos) / 1e9;
        // A volatile read, which makes the writes of earlier deliveries visible.
        meter.total();
        ResultLine line = new ResultLine();
        after.disruptions.forEach((key, count) -> line.add(key, count - before.disruptions.getOrDefault(key, 0L)));
        return line.add("all", (after.total - before.total) / seconds, 1)
                .add("own", (after.own - before.own) / seconds, 1)
                .add(
                        "alloc_b_op",
                        (double) (after.allocated - before.allocated) / Math.max(1, after.total - before.total),
                        1)
                .addAll(latencies(meter.latencies().measured()));
    }

    static ResultLine latencies(Histogram latency) {
        return new ResultLine()
                .add("timed", latency.getTotalCount())
                .add("p50_us", latency.getValueAtPercentile(50) / 1e3, 1)
                .add("p99_us", latency.getValueAtPercentile(99) / 1e3, 1)
                .add("p999_us", latency.getValueAtPercentile(99.9) / 1e3, 1)
                .add("max_us", latency.getMaxValue() / 1e3, 1);
    }

    private ResultLine tally() {
        boolean done = !sends || sender.isDone();
        long total = meter.total();
        OrderCheck order = meter.order();
        return new ResultLine()
                .add("done", done)
                .add("sent", window.sent())
                .add("own", window.delivered())
                .add("total", total)
                .add("hash", Long.toHexString(order.hash()))
                .add("bad", order.misplaced())
                .add("dups", order.repeated())
                .add("refused", sender.refused())
                .add("marks", order.marks(total));
    }

    private ResultLine gap() {
        FailureLog log = meter.log();
        OptionalLong recoveredAt = log.recovered(goneAt);
        return new ResultLine()
                .add("gap_ms", log.gapNanos(killedAt) / 1e6, 1)
                .add("recover_ms", recoveredAt.isPresent() ? (recoveredAt.getAsLong() - killedAt) / 1e6 : -1, 1)
                .add("prior_gap_ms", log.priorGapNanos(killedAt) / 1e6, 1);
    }

    private record Count(long nanos, long total, long own, long allocated, Map<String, Long> disruptions) {}
}
