package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Summarizes many runs. It produces one line for each kind of run, with values of the form
 * {@code key=median[min..max]}.
 */
final class Summary {

    private static final List<String> MEASURED = List.of(
            "msgs_s",
            "warm_s",
            "early_msgs_s",
            "jit_pct",
            "mb_s",
            "link_pct",
            "write_ms",
            "cpu_pct",
            "rss_mb",
            "private_mb",
            "thread_count",
            "p50_us",
            "p99_us",
            "p999_us",
            "cpu_cores",
            "cpu_us_op",
            "alloc_b_op",
            "stopped_ms",
            "stopped_max_ms",
            "gap_ms",
            "recover_ms",
            "handover_ms",
            "wait_ms",
            "back_ms",
            "dying_ms",
            "pause_p50_ms",
            "pause_p99_ms",
            "calm_p50_ms",
            "calm_p99_ms",
            "lost",
            "dups",
            "bad",
            "refused",
            "suspicions",
            "views",
            "other_cores");

    /**
     * The keys that can begin the measurements in a result line. All keys before such a key are parameters of the run.
     */
    private static final List<String> FIRST_MEASURED =
            List.of("msgs_s", "gap_ms", "handover_ms", "wait_ms", "pause_p50_ms", "cpu_pct", "error");

    private final Map<String, Kind> kinds = new LinkedHashMap<>();

    /** Reads result lines from standard input and prints their medians. */
    public static void main(String[] arguments) throws IOException {
        Summary summary = new Summary();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            summary.add(line);
        }
        summary.lines().forEach(System.out::println);
    }

    /**
     * Adds a result line. Ignores lines that do not begin with {@code peer=}, which are comments or runs that other
     * processes disturbed.
     */
    void add(String text) {
        if (!text.startsWith("peer=")) {
            return;
        }
        ResultLine kind = new ResultLine();
        for (Map.Entry<String, String> word : ResultLine.parse(text).words().entrySet()) {
            if (FIRST_MEASURED.contains(word.getKey())) {
                break;
            }
            kind.add(word.getKey(), word.getValue());
        }
        kinds.computeIfAbsent(kind.toString(), name -> new Kind()).add(ResultLine.parse(text));
    }

    List<String> lines() {
        return kinds.entrySet().stream()
                .map(kind -> kind.getKey() + " " + kind.getValue().line())
                .toList();
    }

    private static Optional<Double> number(String text) {
        try {
            return Optional.of(Double.parseDouble(text));
        } catch (NumberFormatException word) {
            return Optional.empty();
        }
    }

    private static String format(double value) {
        return String.format(Locale.ROOT, value >= 1000 ? "%.0f" : value >= 10 ? "%.1f" : "%.2f", value);
    }

    private static final class Kind {

        private final Map<String, List<Double>> values = new LinkedHashMap<>();
        private int runs;
        private int failed;
        private int unordered;
        private int stayedAway;

        void add(ResultLine run) {
            runs++;
            failed += run.has("error") ? 1 : 0;
            unordered += List.of("DIFFERS", "unfinished").contains(run.text("order")) ? 1 : 0;
            stayedAway += run.text("back_ms").equals("never") ? 1 : 0;
            for (String key : MEASURED) {
                number(run.text(key))
                        .ifPresent(value -> values.computeIfAbsent(key, name -> new ArrayList<>())
                                .add(value));
            }
        }

        ResultLine line() {
            ResultLine line = new ResultLine().add("runs", runs);
            values.forEach((key, all) -> {
                List<Double> sorted = all.stream().sorted().toList();
                String middle = format(Median.of(all));
                String range = format(sorted.get(0)) + ".." + format(sorted.get(sorted.size() - 1));
                line.add(key, middle + "[" + range + "]");
            });
            if (stayedAway > 0) {
                line.add("never_back", stayedAway);
            }
            return line.add("failed", failed).add("unordered", unordered);
        }
    }
}
