package org.consort.benchmarks;

import java.util.List;
import java.util.Locale;

/** Draws measured values as SVG: a bar for each median, and a line from the minimum to the maximum. */
final class BarChart {

    private static final int WIDTH = 950;
    private static final int LEFT = 320;
    private static final int LONGEST = 500;
    private static final int ROW = 26;
    private static final int HEAD = 44;
    private static final int GAP = 22;

    static final String STYLE = """
              text { font: 13px system-ui, -apple-system, "Segoe UI", Helvetica, Arial, sans-serif; fill: #6e7781 }
              .title { font-size: 16px; font-weight: 600; fill: #768390 }
              .value { font-weight: 600 }
              .ours { fill: #1f9d8a } .others { fill: #3b82f6 } .limit { fill: #8b949e; fill-opacity: .55 }
              .range { stroke: #8b949e; stroke-width: 2; stroke-linecap: round }
              @media (prefers-color-scheme: dark) { text { fill: #9da7b3 } .title { fill: #d1d9e0 } }
              @media (prefers-color-scheme: light) { text { fill: #57606a } .title { fill: #32383f } }
            """;

    /** Determines the colour of a bar: Consort, another product, or the hardware limit. */
    enum Category {
        OURS,
        OTHERS,
        LIMIT
    }

    /** A measurement. Minimum, median and maximum have the same unit. */
    record Bar(String label, Category category, double min, double median, double max) {}

    /** A titled group of bars whose values are comparable and share one scale. */
    record Panel(String title, List<Bar> bars) {}

    private final StringBuilder svg = new StringBuilder();

    private BarChart() {}

    static String draw(List<Panel> panels) {
        BarChart picture = new BarChart();
        picture.all(panels);
        return picture.svg.toString();
    }

    private void all(List<Panel> panels) {
        int height = panels.stream().mapToInt(BarChart::height).sum();
        line("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, height);
        line("<title>Medians of all runs, by product</title>");
        line("<style>");
        svg.append(STYLE);
        line("</style>");
        int top = 0;
        for (Panel panel : panels) {
            panel(panel, top);
            top += height(panel);
        }
        line("</svg>");
    }

    private static int height(Panel panel) {
        return HEAD + ROW * panel.bars().size() + GAP;
    }

    private void panel(Panel panel, int top) {
        double max = panel.bars().stream().mapToDouble(Bar::max).max().orElse(1);
        line("<text class=\"title\" x=\"0\" y=\"%d\">%s</text>", top + 24, panel.title());
        int y = top + HEAD;
        for (Bar bar : panel.bars()) {
            double scale = LONGEST / max;
            line("<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>", LEFT - 10, y + 13, bar.label());
            line(
                    "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"18\" rx=\"2\"/>",
                    bar.category().name().toLowerCase(Locale.ROOT), LEFT, y, Math.max(1, bar.median() * scale));
            if (bar.max() > bar.min()) {
                line(
                        "<path class=\"range\" d=\"M%.1f %dH%.1f\"/>",
                        LEFT + bar.min() * scale, y + 9, LEFT + bar.max() * scale);
            }
            line(
                    "<text class=\"value\" x=\"%.1f\" y=\"%d\">%s</text>",
                    LEFT + bar.max() * scale + 8, y + 13, format(bar.median()));
            y += ROW;
        }
    }

    /** Formats a value without decimals if it is at least 100, and otherwise with one decimal. */
    static String format(double value) {
        return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : "%.1f", value);
    }

    private void line(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
