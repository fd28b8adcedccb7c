package org.consort.http;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.Statistics;

/**
 * Computes the values that were added to a histogram since it was last read. The histograms in a group's statistics are
 * cumulative since the node started.
 */
final class HistogramDelta {

    private Map<Long, Long> before = Map.of();

    /**
     * Returns upper bounds of the median and the 99th percentile of the values added since the last call, or an empty
     * map if there are no new values.
     */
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
