package org.consort.benchmarks.features;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats the lines of the Markdown table. */
final class FeatureTable {

    private static final List<String> COLUMNS = List.of(
            "feature",
            "input",
            "callers",
            "Consort",
            "CPU ns",
            "peer or baseline",
            "its result",
            "CPU ns",
            "ratio",
            "JIT %");
    private static final List<String> GROWTH_COLUMNS = List.of("growth of work", "of Consort", "of the other");
    private static final String NONE = "-";

    /** Short measurements are noisy, so only a growth of this many times that of the work is emphasized. */
    private static final double TOLERANCE = 2;

    private FeatureTable() {}

    static String header(boolean showsGrowth) {
        List<String> columns = new ArrayList<>(COLUMNS);
        if (showsGrowth) {
            columns.addAll(GROWTH_COLUMNS);
        }
        return join(columns) + System.lineSeparator() + "|---".repeat(columns.size()) + "|";
    }

    static String line(Row row, Comparison usual) {
        return join(cells(row, usual));
    }

    /** Returns a line with the columns for growth. {@code second} is empty if the row has no size. */
    static String line(Row row, Comparison usual, Optional<Comparison> second) {
        List<String> cells = new ArrayList<>(cells(row, usual));
        cells.addAll(second.map(repeated -> growthCells(row.input(), usual, repeated))
                .orElse(List.of("no size", NONE, NONE)));
        return join(cells);
    }

    private static List<String> cells(Row row, Comparison comparison) {
        Series consort = comparison.consort();
        Series other = comparison.other();
        return List.of(
                row.feature(),
                row.input().text(),
                String.valueOf(row.callers()),
                result(consort),
                number(consort.median(Sample::cpuNanos)),
                row.other().name(),
                result(other),
                number(other.median(Sample::cpuNanos)),
                ratio(comparison),
                compilerPercent(consort) + ", " + compilerPercent(other));
    }

    private static List<String> growthCells(Input input, Comparison usual, Comparison second) {
        double consort = growth(input, usual.consort(), second.consort());
        boolean isExcessive = consort > TOLERANCE * input.workGrowth();
        return List.of(
                input.workGrowth() + (input.isNearLimit() ? ", from a tenth" : ""),
                second.consort().problem().orElse(isExcessive ? "**" + number(consort) + "**" : number(consort)),
                second.other().problem().orElse(number(growth(input, usual.other(), second.other()))));
    }

    private static double growth(Input input, Series usual, Series second) {
        double factor = second.median(Sample::cost) / usual.median(Sample::cost);
        return input.isNearLimit() ? 1 / factor : factor;
    }

    private static String result(Series series) {
        double cost = series.median(Sample::cost);
        return series.problem().orElseGet(() -> switch (series.samples().get(0).unit()) {
            case NANOS -> number(1e9 / cost) + "/s";
            case BYTES -> number(cost) + " B";
            case PERCENT_OF_CORE -> number(cost) + " % of a core";
        });
    }

    private static String ratio(Comparison comparison) {
        String median = number(comparison.ratio());
        if (median.equals(NONE) || comparison.ratios().getCount() == 1) {
            return median;
        }
        DoubleSummaryStatistics turns = comparison.ratios();
        return median + " (" + number(turns.getMin()) + " to " + number(turns.getMax()) + ")";
    }

    private static String compilerPercent(Series series) {
        double share = series.median(Sample::compilerShare);
        return Double.isNaN(share) ? NONE : String.valueOf(Math.round(100 * share));
    }

    /** Rounds to three significant digits, or to two below 10. */
    static String number(double value) {
        if (!Double.isFinite(value)) {
            return NONE;
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(value < 10 ? 2 : 3));
        return value < 100 ? rounded.toPlainString() : String.format(Locale.ROOT, "%,.0f", rounded);
    }

    private static String join(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.replaceAll("\\s+", " ").replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |"));
    }
}
