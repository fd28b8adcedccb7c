package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.consort.Statistics.Histogram;
import org.junit.jupiter.api.Test;

class HistogramDeltaTest {

    private final HistogramDelta latencies = new HistogramDelta();

    @Test
    void percentiles_cover_only_values_added_since_the_last_call() {
        assertEquals(
                Map.of(),
                latencies.take(
                        new Histogram(TimeUnit.MICROSECONDS, List.of(50L, 100L, 250L), List.of(900L, 0L, 0L, 0L))));
        assertEquals(
                Map.of("medianMicros", 100L, "p99Micros", 250L),
                latencies.take(
                        new Histogram(TimeUnit.MICROSECONDS, List.of(50L, 100L, 250L), List.of(901L, 98L, 2L, 0L))));
        assertEquals(
                Map.of(),
                latencies.take(
                        new Histogram(TimeUnit.MICROSECONDS, List.of(50L, 100L, 250L), List.of(901L, 98L, 2L, 0L))));
    }
}
