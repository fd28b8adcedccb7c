package org.consort.equilibrium.machine;

import java.util.List;
import java.util.Locale;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;

/**
 * Draws an SVG chart of how the members' values converge. Each simulation run is a thin line, and the median is a thick
 * line. The output is the same on every machine.
 */
final class ConvergencePicture {

    private static final int WIDTH = 880;
    private static final int HEIGHT = 392;
    private static final int PANEL = 370;
    private static final int TOP = 84;
    private static final int FLOOR = 340;
    private static final int DECADES = 3;

    private static final String STYLE = """
              text { font: 13px system-ui, -apple-system, "Segoe UI", Helvetica, Arial, sans-serif; fill: #6e7781 }
              .title { font-size: 16px; font-weight: 600; fill: #768390 }
              .small { font-size: 12px }
              .grid { stroke: #8b949e; stroke-opacity: .25 }
              .floor { stroke: #8b949e; stroke-width: 1.5 }
              .run { fill: none; stroke-width: 1; stroke-opacity: .16 }
              .median { fill: none; stroke-width: 3; stroke-linejoin: round; stroke-linecap: round }
              .a { stroke: #1f9d8a } .b { stroke: #3b82f6 } .c { stroke: #d97706 } .d { stroke: #d1477a }
              .fa { fill: #1f9d8a } .fb { fill: #3b82f6 } .fc { fill: #d97706 } .fd { fill: #d1477a }
              .label { font-weight: 600 }
              @media (prefers-color-scheme: dark) { text { fill: #9da7b3 } .title { fill: #d1d9e0 } }
              @media (prefers-color-scheme: light) { text { fill: #57606a } .title { fill: #32383f } }
            """;

    private record Curve(String colour, String label, AgreementKind<?> kind, double loss) {}

    private final StringBuilder svg = new StringBuilder();

    private ConvergencePicture() {}

    static String draw() {
        ConvergencePicture picture = new ConvergencePicture();
        picture.all();
        return picture.svg.toString();
    }

    private void all() {
        line("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\">", WIDTH, HEIGHT);
        line("<title>How far apart eight members are after each exchange</title>");
        line("<style>");
        svg.append(STYLE);
        line("</style>");
        AgreementKind<?> midpoint = new Midpoint(Convergence.EPSILON);
        panel(
                56,
                "Midpoint, when messages get lost",
                List.of(
                        new Curve("a", "none lost", midpoint, 0),
                        new Curve("b", "30 %", midpoint, 0.3),
                        new Curve("c", "60 %", midpoint, 0.6),
                        new Curve("d", "80 %", midpoint, 0.8)));
        panel(
                496,
                "Each kind, with half of them lost",
                List.of(
                        new Curve("a", "Join", new MaxMap(), 0.5),
                        new Curve("b", "Midpoint", midpoint, 0.5),
                        new Curve("c", "Average", new Average(Convergence.EPSILON), 0.5),
                        new Curve("d", "a third of the way", new CustomKind("third", Convergence.EPSILON), 0.5)));
        line("</svg>");
    }

    private void panel(int left, String title, List<Curve> curves) {
        line("<g transform=\"translate(%d 0)\">", left);
        line("<text class=\"title\" x=\"0\" y=\"28\">%s</text>", title);
        for (int decade = 0; decade <= DECADES; decade++) {
            double y = y(Math.pow(10, -decade));
            line("<path class=\"%s\" d=\"M0 %.1fH%d\"/>", decade == DECADES ? "floor" : "grid", y, PANEL);
            String label = decade == DECADES ? "ε" : decade == 0 ? "1" : "1/" + (int) Math.pow(10, decade);
            line("<text class=\"small\" x=\"-8\" y=\"%.1f\" text-anchor=\"end\">%s</text>", y + 4, label);
        }
        for (int exchange = 0; exchange <= Convergence.EXCHANGES; exchange += 2) {
            line(
                    "<text class=\"small\" x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%d</text>",
                    x(exchange), FLOOR + 20, exchange);
        }
        line("<text class=\"small\" x=\"%d\" y=\"%d\" text-anchor=\"middle\">exchanges</text>", PANEL / 2, FLOOR + 40);
        double at = 0;
        for (Curve curve : curves) {
            curve(curve);
            line("<circle class=\"f%s\" cx=\"%.1f\" cy=\"52\" r=\"5\"/>", curve.colour(), at + 5);
            line("<text class=\"label\" x=\"%.1f\" y=\"56\">%s</text>", at + 15, curve.label());
            at += 32 + 7.4 * curve.label().length();
        }
        line("</g>");
    }

    private void curve(Curve curve) {
        List<double[]> runs = Convergence.runs(curve.kind(), curve.loss());
        runs.forEach(run -> line("<path class=\"run %s\" d=\"%s\"/>", curve.colour(), path(run)));
        line("<path class=\"median %s\" d=\"%s\"/>", curve.colour(), path(Convergence.median(runs)));
    }

    /**
     * Returns the SVG path for a series of spreads. The path ends once the spread is within ε, because members stop
     * changing their values at that point.
     */
    private static String path(double[] spreads) {
        StringBuilder path = new StringBuilder();
        for (int exchange = 0; exchange < spreads.length; exchange++) {
            path.append(exchange == 0 ? 'M' : 'L')
                    .append(String.format(Locale.ROOT, "%.1f %.1f", x(exchange), y(spreads[exchange])));
            if (spreads[exchange] <= Convergence.EPSILON) {
                break;
            }
        }
        return path.toString();
    }

    private static double x(int exchange) {
        return (double) PANEL * exchange / Convergence.EXCHANGES;
    }

    private static double y(double spread) {
        double decades = -StrictMath.log10(Math.max(spread, Convergence.EPSILON));
        return TOP + (FLOOR - TOP) * decades / DECADES;
    }

    private void line(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
