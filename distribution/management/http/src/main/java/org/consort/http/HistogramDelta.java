package org.consort.http;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.Statistics;

/**
 * The part of a histogram that is new since it was last read. The histograms in a group's statistics count from the
 * start of the node.
 */
final class HistogramDelta {

    private Map<Long, Long> before = Map.of();

    /** Upper bounds of the median and the 99th percentile since the last call; empty if there are no new values. */
    Map<String, Object> take(Statistics.Histogram histogram) {
        Map<Long, Long> now = new LinkedHashMap<>();
        for (int i = 0; i < histogram.bounds().size(); i++) {
            now.put(
                    histogram.unit().toMicros(histogram.bounds().get(i)),
                    histogram.counts().get(i));
        }
        Map<Long, Long> recent = new LinkedHashMap<>();
        now.forEach((micros, count) -> recent.put(micros, count - before.getOrDefault(micros, 0L)));
        boolean first = before.isEmpty();
        before = now;
        long all = recent.values().stream().mapToLong(Long::longValue).sum();
        return first || all <= 0
                ? Map.of()
                : Map.of("medianMicros", bound(recent, all * 0.5), "p99Micros", bound(recent, all * 0.99));
    }

    private static long bound(Map<Long, Long> counts, double share) {
        long sum = 0;
        long bound = 0;
        for (Map.Entry<Long, Long> step : counts.entrySet()) {
            sum += step.getValue();
            bound = step.getKey();
            if (sum >= share) {
                break;
            }
        }
        return bound;
    }
}
