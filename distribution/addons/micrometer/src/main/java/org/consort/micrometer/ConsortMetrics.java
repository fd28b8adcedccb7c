package org.consort.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.consort.Group;
import org.consort.monitoring.Metric;
import org.consort.monitoring.MetricCatalogue;
import org.consort.monitoring.StatisticsSample;

/**
 * Publishes the metrics of a group, with the tag {@code group}. In Prometheus, they have the same names as the metrics
 * of a container. Thread-safe.
 *
 * <p>A Micrometer timer cannot be built from existing buckets. A histogram is therefore published as a timer with its
 * count and sum, plus cumulative counters {@code NAME.buckets} with the tag {@code le}, in seconds. A gauge for which
 * the group has no value is NaN.
 */
public final class ConsortMetrics implements MeterBinder, AutoCloseable {

    /**
     * How long all meters share one sample of the group's statistics. A time limit is used because Micrometer does not
     * signal when a scrape begins.
     */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Group group;
    private final Tags tags;
    private final List<Runnable> removals = new CopyOnWriteArrayList<>();
    private volatile TimedSample latest;

    private record TimedSample(StatisticsSample sample, long nanos) {
        TimedSample(Group group) {
            this(StatisticsSample.by(group), System.nanoTime());
        }
    }

    /** Creates the metrics of a group, which need not have joined yet. */
    public ConsortMetrics(Group group) {
        this.group = group;
        this.tags = Tags.of("group", group.name());
        this.latest = new TimedSample(group);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        List<Meter> meters = new ArrayList<>();
        for (Metric metric : MetricCatalogue.OF_GROUPS) {
            switch (metric.kind()) {
                case GAUGE ->
                    meters.add(gauge(metric, sample -> metric.isIn(sample) ? metric.value(sample) : Double.NaN)
                            .register(registry));
                case COUNTER ->
                    meters.add(counter(name(metric), metric, metric::value).register(registry));
                case HISTOGRAM -> meters.addAll(histogram(metric, registry));
            }
        }
        for (Group.State state : Group.State.values()) {
            String name = state.name().toLowerCase(Locale.ROOT);
            meters.add(gauge(MetricCatalogue.STATE, sample -> sample.state(state))
                    .tag("state", name)
                    .register(registry));
        }
        for (String kind : MetricCatalogue.CONDITION_KINDS) {
            meters.add(gauge(MetricCatalogue.CONDITION, sample -> sample.condition(kind))
                    .tag("condition", kind)
                    .register(registry));
        }
        removals.add(() -> meters.forEach(registry::remove));
    }

    private List<Meter> histogram(Metric metric, MeterRegistry registry) {
        String name = name(metric).replace(".seconds", "");
        List<Meter> meters = new ArrayList<>();
        meters.add(FunctionTimer.builder(
                        name,
                        this,
                        self -> count(metric, sample(), Double.POSITIVE_INFINITY),
                        self -> metric.value(sample()),
                        TimeUnit.SECONDS)
                .description(metric.help())
                .tags(tags)
                .register(registry));
        for (double bound : metric.buckets(sample()).keySet()) {
            meters.add(counter(name + ".buckets", metric, sample -> count(metric, sample, bound))
                    .tag("le", Double.isInfinite(bound) ? "+Inf" : String.valueOf(bound))
                    .register(registry));
        }
        return meters;
    }

    private static long count(Metric histogram, StatisticsSample sample, double bound) {
        return histogram.buckets(sample).entrySet().stream()
                .filter(bucket -> bucket.getKey() <= bound)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private Gauge.Builder<?> gauge(Metric metric, ToDoubleFunction<StatisticsSample> value) {
        return Gauge.builder(name(metric), () -> value.applyAsDouble(sample()))
                .description(metric.help())
                .tags(tags);
    }

    private FunctionCounter.Builder<?> counter(String name, Metric metric, ToDoubleFunction<StatisticsSample> value) {
        return FunctionCounter.builder(name, this, self -> value.applyAsDouble(sample()))
                .description(metric.help())
                .tags(tags);
    }

    private static String name(Metric metric) {
        return metric.name().replace('_', '.');
    }

    private StatisticsSample sample() {
        if (System.nanoTime() - latest.nanos() > SAMPLE_NANOS) {
            latest = new TimedSample(group);
        }
        return latest.sample();
    }

    /** Removes the meters from all registries. */
    @Override
    public void close() {
        removals.forEach(Runnable::run);
        removals.clear();
    }
}
