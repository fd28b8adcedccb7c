package org.consort.monitoring;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consort.Statistics;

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
        return sample.values().has(kind == Kind.HISTOGRAM ? key + ".histogram" : key);
    }

    /** The value in the base unit, or the sum of a histogram. 0 if the sample lacks it. */
    public double value(StatisticsSample sample) {
        Statistics values = sample.values();
        return kind == Kind.HISTOGRAM ? values.number(key + ".sum.us", 0) * 1e-6 : values.number(key, 0) * scale;
    }

    /**
     * The counts of a histogram, by their upper bounds in seconds. They are not cumulative.
     *
     * @throws java.util.NoSuchElementException if the sample has no such histogram
     */
    public SortedMap<Double, Long> buckets(StatisticsSample sample) {
        Statistics.Histogram histogram =
                sample.values().histogram(key + ".histogram").orElseThrow();
        List<Long> bounds = histogram.bounds();
        SortedMap<Double, Long> buckets = new TreeMap<>();
        for (int i = 0; i < bounds.size(); i++) {
            buckets.put(
                    histogram.unit().toMicros(bounds.get(i)) / 1e6,
                    histogram.counts().get(i));
        }
        buckets.put(Double.POSITIVE_INFINITY, histogram.counts().get(bounds.size()));
        return buckets;
    }
}
