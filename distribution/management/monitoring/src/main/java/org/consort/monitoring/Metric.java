package org.consort.monitoring;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A metric and the source of its values.
 *
 * @param kind of metric
 * @param name by the conventions of Prometheus, in base units; that of a counter without {@code _total}
 * @param key of the value in the statistics
 * @param scale factor from the unit of the statistics to the base unit
 * @param help description for the user
 */
public record Metric(Kind kind, String name, String key, double scale, String help) {

    /** The types of Prometheus. */
    public enum Kind {
        GAUGE,
        COUNTER,
        /** From a text such as {@code <50us:3 <1ms:0 more:1}. */
        HISTOGRAM
    }

    static Metric gauge(String name, String key, String help) {
        return new Metric(Kind.GAUGE, name, key, 1, help);
    }

    static Metric counter(String name, String key, String help) {
        return new Metric(Kind.COUNTER, name, key, 1, help);
    }

    static Metric histogram(String name, String key, String help) {
        return new Metric(Kind.HISTOGRAM, name, key, 1, help);
    }

    /** Returns this metric for a value in thousandths of the base unit. */
    Metric ofMillis() {
        return new Metric(kind, name, key, 1e-3, help);
    }

    /** Whether a sample has this metric. */
    public boolean isIn(StatisticsSample sample) {
        return sample.has(kind == Kind.HISTOGRAM ? key + ".histogram" : key);
    }

    /** The value in the base unit, or the sum of a histogram. 0 if the sample lacks it. */
    public double value(StatisticsSample sample) {
        return kind == Kind.HISTOGRAM ? sample.number(key + ".sum.us") * 1e-6 : sample.number(key) * scale;
    }

    /**
     * The counts of a histogram, by their upper bounds in seconds. They are not cumulative.
     *
     * @throws IllegalArgumentException if the sample has no such histogram
     */
    public SortedMap<Double, Long> buckets(StatisticsSample sample) {
        SortedMap<Double, Long> buckets = new TreeMap<>();
        for (String step : sample.text(key + ".histogram").split(" ")) {
            int colon = step.indexOf(':');
            buckets.put(bound(step.substring(0, Math.max(0, colon))), Long.parseLong(step.substring(colon + 1)));
        }
        return buckets;
    }

    private static double bound(String step) {
        if (step.equals("more")) {
            return Double.POSITIVE_INFINITY;
        }
        int unit = step.length() - 2;
        double perSecond = switch (step.substring(Math.max(0, unit))) {
            case "us" -> 1e6;
            case "ms" -> 1e3;
            default -> throw new IllegalArgumentException("invalid histogram bucket: '" + step + "'");
        };
        return Long.parseLong(step.substring(1, unit)) / perSecond;
    }
}
