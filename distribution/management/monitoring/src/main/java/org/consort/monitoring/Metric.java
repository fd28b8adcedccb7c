package org.consort.monitoring;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consort.Statistics;

/**
 * A metric and the source of its values.
 *
 * @param kind the type of the metric
 * @param name the name, which follows the Prometheus conventions and uses base units. The name of a counter omits
 *     {@code _total}
 * @param key the key of the value in the statistics
 * @param scale the factor that converts the unit of the statistics to the base unit
 * @param help the description for the user
 */
public record Metric(Kind kind, String name, String key, double scale, String help) {

    /** The Prometheus metric types. */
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

    /** Returns a copy of this metric whose source value is in thousandths of the base unit, such as milliseconds. */
    Metric ofMillis() {
        return new Metric(kind, name, key, 1e-3, help);
    }

    /** Returns true if the sample contains this metric. */
    public boolean isIn(StatisticsSample sample) {
        return sample.values().has(kind == Kind.HISTOGRAM ? key + ".histogram" : key);
    }

    /**
     * Returns the value in the base unit, or the sum if this metric is a histogram. Returns 0 if the sample lacks this
     * metric.
     */
    public double value(StatisticsSample sample) {
        Statistics values = sample.values();
        return kind == Kind.HISTOGRAM ? values.number(key + ".sum.us", 0) * 1e-6 : values.number(key, 0) * scale;
    }

    /**
     * Returns the bucket counts of a histogram, keyed by upper bound in seconds. The counts are not cumulative.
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
