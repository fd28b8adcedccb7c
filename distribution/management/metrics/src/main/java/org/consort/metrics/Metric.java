package org.consort.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/**
 * A metric and the source of its values.
 *
 * @param kind of metric
 * @param name by the conventions of Prometheus, in base units; that of a counter without {@code _total}
 * @param key of the value in the statistics
 * @param scale factor from the unit of the statistics to the base unit
 * @param help description for the user
 */
record Metric(Kind kind, String name, String key, double scale, String help) {

    enum Kind {
        GAUGE,
        COUNTER,
        /** From a text in the format of {@link HistogramText}. */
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

    /** Returns its value in each sample, with the sample's name as the label. Samples without this value are left out. */
    MetricSnapshot of(List<StatisticsSample> all, String label) {
        List<StatisticsSample> known = all.stream().filter(this::isKnown).toList();
        return switch (kind) {
            case GAUGE -> {
                GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
                known.forEach(sample -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .value(value(sample))
                        .labels(Labels.of(label, sample.name()))
                        .build()));
                yield gauge.build();
            }
            case COUNTER -> {
                CounterSnapshot.Builder counter =
                        CounterSnapshot.builder().name(name).help(help);
                known.forEach(sample -> counter.dataPoint(CounterDataPointSnapshot.builder()
                        .value(value(sample))
                        .labels(Labels.of(label, sample.name()))
                        .build()));
                yield counter.build();
            }
            case HISTOGRAM -> {
                HistogramSnapshot.Builder histogram =
                        HistogramSnapshot.builder().name(name).help(help);
                known.forEach(sample -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(HistogramText.read(sample.text(key + ".histogram")))
                        .sum(sample.number(key + ".sum.us") * 1e-6)
                        .labels(Labels.of(label, sample.name()))
                        .build()));
                yield histogram.build();
            }
        };
    }

    private boolean isKnown(StatisticsSample sample) {
        return sample.has(kind == Kind.HISTOGRAM ? key + ".histogram" : key);
    }

    private double value(StatisticsSample sample) {
        return sample.number(key) * scale;
    }
}
