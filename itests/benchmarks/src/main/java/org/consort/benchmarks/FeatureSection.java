package org.consort.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Turns the tables that {@code run features} has printed into one section of the {@link ResultsPage}. */
final class FeatureSection {

    private static final String HEADER = "| feature |";

    /** Smaller differences are within the spread of the runs. */
    private static final double CLEAR_FACTOR = 1.25;

    private static final int BUSY_COMPILER_PERCENT = 20;

    private static final String TEXT = """

            ## Every feature

            Each row compares a feature with another product, or with a baseline such as Consort's own ordered message. The two sides took turns in
            [short runs](../internals/benchmarks.md#every-feature), with all members in one JVM, so these figures differ from those in the other tables.
            Losses are bold. A star means that the JIT compiler still took more than a fifth of the processor time.

            | feature | input | callers | Consort | peer or baseline | its result | Consort is |
            |---|---|---|---|---|---|---|
            """;

    private FeatureSection() {}

    /** Returns the section, or an empty text if the lines contain no row of such a table. */
    static String of(List<String> lines) {
        List<String> rows = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("| ") && !line.startsWith(HEADER)) {
                rows.add(row(line.substring(2, line.length() - 2).split(" \\| ", -1)));
            }
        }
        return rows.isEmpty() ? "" : TEXT + String.join("", rows);
    }

    private static String row(String[] cells) {
        String verdict = verdict(cells[8].split(" ", 2)[0]) + (isCompiling(cells[9]) ? " \\*" : "");
        return "| " + String.join(" | ", cells[0], cells[1], cells[2], cells[3], cells[5], cells[6], verdict) + " |\n";
    }

    private static String verdict(String ratio) {
        if (ratio.equals("-")) {
            return "not compared";
        }
        double cost = Double.parseDouble(ratio.replace(",", ""));
        if (cost > CLEAR_FACTOR) {
            return "**" + factor(cost) + " times worse**";
        }
        return cost < 1 / CLEAR_FACTOR ? factor(1 / cost) + " times better" : "about equal";
    }

    private static String factor(double value) {
        return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value);
    }

    private static boolean isCompiling(String percentages) {
        return Arrays.stream(percentages.split(", "))
                .anyMatch(each -> !each.equals("-") && Integer.parseInt(each) > BUSY_COMPILER_PERCENT);
    }
}
