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
            [short runs](../internals/benchmarks.md#every-feature). Except in `start`, `etcd`, `http`, `cli` and `idle`, all members of a Java product shared one JVM.
            An empty cell repeats the cell above it. There is one caller unless the input names more.
            A star means that the JIT compiler still took more than a fifth of the processor time.

            | feature | input | Consort | peer or baseline | its result | Consort is |
            |---|---|---|---|---|---|
            """;

    private FeatureSection() {}

    /** Returns the section, or an empty text if the lines contain no row of such a table. */
    static String of(List<String> lines) {
        List<String> rows = new ArrayList<>();
        String[] above = {};
        for (String line : lines) {
            if (line.startsWith("| ") && !line.startsWith(HEADER)) {
                String[] cells = line.substring(2, line.length() - 2).split(" \\| ", -1);
                rows.add(row(cells, above));
                above = cells;
            }
        }
        return rows.isEmpty() ? "" : TEXT + String.join("", rows);
    }

    private static String row(String[] cells, String[] above) {
        String feature = unlessRepeated(cells, above, 0);
        String input = cells[1] + (cells[2].equals("1") ? "" : ", " + cells[2] + " callers");
        String peer = unlessRepeated(cells, above, 5);
        String verdict = verdict(cells[8].split(" ", 2)[0]) + (isCompiling(cells[9]) ? " \\*" : "");
        return "| " + String.join(" | ", feature, input, cells[3], peer, cells[6], verdict) + " |\n";
    }

    private static String unlessRepeated(String[] cells, String[] above, int column) {
        return column < above.length && cells[column].equals(above[column]) ? "" : cells[column];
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
