package org.consort.benchmarks;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;

/**
 * Plots measured values against the size of the group, as SVG with logarithmic axes. Each row of the chart has two
 * plots.
 */
final class ScaleChart {

    private static final int WIDTH = 950;
    private static final int ROW_HEIGHT = 330;
    private static final int LEGEND_HEIGHT = 30;
    private static final int LEGEND_COLUMNS = 4;
    private static final int PLOT_WIDTH = 350;
    private static final int TOP = 45;
    private static final int BOTTOM = 275;
    private static final int LABEL_WIDTH = 22;
    private static final List<String> COLOURS =
            List.of("#1f9d8a", "#d97706", "#3b82f6", "#8b949e", "#c026d3", "#dc2626", "#65a30d", "#92400e");

    /** A value that was measured for one product and one group size. Only positive values are drawn. */
    record Point(String product, int members, double value) {}

    /** One plot: the points of all products for one metric. */
    record Plot(String title, List<Point> points) {}

    private final List<String> products;
    private final List<Integer> sizes;
    private final StringBuilder svg = new StringBuilder();

    private ScaleChart(List<Point> points) {
        this.products = points.stream().map(Point::product).distinct().toList();
        this.sizes = points.stream().map(Point::members).distinct().sorted().toList();
    }

    static String draw(String title, List<Plot> plots) {
        ScaleChart chart = new ScaleChart(
                plots.stream().flatMap(plot -> plot.points().stream()).toList());
        chart.all(title, plots);
        return chart.svg.toString();
    }

    private void all(String title, List<Plot> plots) {
        int legendTop = (plots.size() + 1) / 2 * ROW_HEIGHT;
        int height = legendTop + (products.size() + LEGEND_COLUMNS - 1) / LEGEND_COLUMNS * LEGEND_HEIGHT;
        line("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, height);
        line("<title>%s</title><style>%s</style>", title, BarChart.STYLE);
        for (int i = 0; i < plots.size(); i++) {
            line("<g transform=\"translate(%d %d)\">", 85 + i % 2 * WIDTH / 2, i / 2 * ROW_HEIGHT);
            plot(plots.get(i));
            line("</g>");
        }
        for (int i = 0; i < products.size(); i++) {
            int x = 90 + 190 * (i % LEGEND_COLUMNS);
            int y = legendTop + 14 + LEGEND_HEIGHT * (i / LEGEND_COLUMNS);
            line("<circle cx=\"%d\" cy=\"%d\" r=\"5\" fill=\"%s\"/>", x, y, colour(products.get(i)));
            line("<text x=\"%d\" y=\"%d\">%s</text>", x + 12, y + 4, products.get(i));
        }
        line("</svg>");
    }

    private void plot(Plot plot) {
        List<Point> shown = plot.points().stream()
                .filter(point -> point.value() > 0)
                .sorted(Comparator.comparingInt(Point::members))
                .toList();
        double least = shown.stream().mapToDouble(Point::value).min().orElse(1);
        double most = shown.stream().mapToDouble(Point::value).max().orElse(1);
        int low = (int) Math.floor(Math.log10(least));
        int high = (int) Math.floor(Math.log10(most)) + 1;
        DoubleUnaryOperator y = value -> BOTTOM - (Math.log10(value) - low) / (high - low) * (BOTTOM - TOP);
        line("<text class=\"title\" y=\"24\">%s</text>", plot.title());
        for (int step = 0; step <= 3 * (high - low); step++) {
            int decade = low + step / 3;
            double value = Math.pow(10, decade) * List.of(1, 2, 5).get(step % 3);
            double at = y.applyAsDouble(value);
            String label = String.format(Locale.ROOT, "%,." + Math.max(0, -decade) + "f", value);
            line("<path d=\"M0 %.1fh%d\" stroke=\"#8b949e\" stroke-opacity=\".3\"/>", at, PLOT_WIDTH);
            line("<text x=\"-10\" y=\"%.1f\" text-anchor=\"end\">%s</text>", at + 4, label);
        }
        labelSizes();
        Map<String, String> previous = new HashMap<>();
        for (Point point : shown) {
            String at = String.format(Locale.ROOT, "%.1f %.1f", x(point.members()), y.applyAsDouble(point.value()));
            String colour = colour(point.product());
            line(
                    "<path d=\"M%sL%s\" stroke=\"%s\" stroke-width=\"2\"/>",
                    previous.getOrDefault(point.product(), at), at, colour);
            line("<circle transform=\"translate(%s)\" r=\"%.1f\" fill=\"%s\"/>", at, radius(point.product()), colour);
            previous.put(point.product(), at);
        }
    }

    /**
     * Labels the horizontal axis with the group sizes. Starts with the largest size, and omits labels that would
     * overlap.
     */
    private void labelSizes() {
        double last = Double.MAX_VALUE;
        for (int i = sizes.size() - 1; i >= 0; i--) {
            if (last - x(sizes.get(i)) >= LABEL_WIDTH) {
                last = x(sizes.get(i));
                line("<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%d</text>", last, BOTTOM + 20, sizes.get(i));
            }
        }
        line("<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">members</text>", PLOT_WIDTH / 2, BOTTOM + 40);
    }

    private double x(int members) {
        double smallest = sizes.get(0);
        return PLOT_WIDTH
                * Math.log(members / smallest)
                / Math.log(Math.max(2, sizes.get(sizes.size() - 1) / smallest));
    }

    /**
     * Returns the radius of a product's dots. Later products have smaller dots, so that dots with equal values do not
     * hide each other.
     */
    private double radius(String product) {
        return 6.5 - 4.0 * products.indexOf(product) / Math.max(1, products.size() - 1);
    }

    private String colour(String product) {
        return COLOURS.get(products.indexOf(product) % COLOURS.size());
    }

    private void line(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
