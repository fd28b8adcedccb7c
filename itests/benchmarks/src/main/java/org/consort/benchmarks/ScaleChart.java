package org.consort.benchmarks;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Plots throughput and failover time against the size of the group, as SVG with logarithmic axes. */
final class ScaleChart {

    private static final int WIDTH = 950;
    private static final int HEIGHT = 360;
    private static final int PLOT_WIDTH = 350;
    private static final int TOP = 45;
    private static final int BOTTOM = 275;
    private static final List<String> COLOURS = List.of("#1f9d8a", "#d97706", "#3b82f6", "#8b949e");

    /** The medians of one product in a group of one size. */
    record Point(String product, int members, double rate, OptionalDouble waitMillis) {}

    private final List<Point> points;
    private final List<String> products;
    private final StringBuilder svg = new StringBuilder();

    private ScaleChart(List<Point> points) {
        this.points =
                points.stream().sorted(Comparator.comparingInt(Point::members)).toList();
        this.products = points.stream().map(Point::product).distinct().toList();
    }

    static String draw(List<Point> points) {
        return new ScaleChart(points).draw();
    }

    private String draw() {
        line("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, HEIGHT);
        line("<title>Throughput and failover time by the size of the group</title><style>%s</style>", BarChart.STYLE);
        plot("Messages per second", 85, point -> OptionalDouble.of(point.rate()));
        plot("Wait after the leader hangs, ms", 85 + WIDTH / 2, Point::waitMillis);
        for (int i = 0; i < products.size(); i++) {
            line(
                    "<circle cx=\"%d\" cy=\"%d\" r=\"5\" fill=\"%s\"/>",
                    90 + 190 * i, HEIGHT - 16, colour(products.get(i)));
            line("<text x=\"%d\" y=\"%d\">%s</text>", 102 + 190 * i, HEIGHT - 12, products.get(i));
        }
        return svg + "</svg>\n";
    }

    private void plot(String title, int left, Function<Point, OptionalDouble> measured) {
        List<Point> shown = points.stream()
                .filter(point -> measured.apply(point).orElse(0) > 0)
                .toList();
        ToDoubleFunction<Point> exponent =
                point -> Math.log10(measured.apply(point).orElseThrow());
        int low = (int) shown.stream().mapToDouble(exponent).min().orElse(0);
        int high = (int) shown.stream().mapToDouble(exponent).max().orElse(0) + 1;
        DoubleUnaryOperator y = power -> BOTTOM - (power - low) / (high - low) * (BOTTOM - TOP);
        line("<text class=\"title\" x=\"%d\" y=\"24\">%s</text>", left, title);
        for (int step = 0; step <= 3 * (high - low); step++) {
            int decade = low + step / 3;
            double value = Math.pow(10, decade) * List.of(1, 2, 5).get(step % 3);
            double at = y.applyAsDouble(Math.log10(value));
            line("<path d=\"M%d %.1fh%d\" stroke=\"#8b949e\" stroke-opacity=\".3\"/>", left, at, PLOT_WIDTH);
            line("<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%,.0f</text>", left - 10, at + 4, value);
        }
        points.stream()
                .map(Point::members)
                .distinct()
                .forEach(size -> line(
                        "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%d</text>",
                        left + x(size), BOTTOM + 20, size));
        line("<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">members</text>", left + PLOT_WIDTH / 2, BOTTOM + 40);
        Map<String, String> previous = new HashMap<>();
        for (Point point : shown) {
            String at = String.format(
                    Locale.ROOT,
                    "%.1f %.1f",
                    left + x(point.members()),
                    y.applyAsDouble(exponent.applyAsDouble(point)));
            String colour = colour(point.product());
            line(
                    "<path d=\"M%sL%s\" stroke=\"%s\" stroke-width=\"2\"/>",
                    previous.getOrDefault(point.product(), at), at, colour);
            line("<circle transform=\"translate(%s)\" r=\"4\" fill=\"%s\"/>", at, colour);
            previous.put(point.product(), at);
        }
    }

    private double x(int members) {
        double smallest = points.get(0).members();
        return PLOT_WIDTH
                * Math.log(members / smallest)
                / Math.log(Math.max(2, points.get(points.size() - 1).members() / smallest));
    }

    private String colour(String product) {
        return COLOURS.get(products.indexOf(product) % COLOURS.size());
    }

    private void line(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
