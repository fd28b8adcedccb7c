package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HistogramDeltaTest {

    private final HistogramDelta latencies = new HistogramDelta();

    @Test
    void only_what_came_since_the_last_look_counts() {
        assertEquals(Map.of(), latencies.take("<50us:900 <100us:0 <250us:0 more:0"));
        assertEquals(
                Map.of("medianMicros", 100L, "p99Micros", 250L), latencies.take("<50us:901 <100us:98 <250us:2 more:0"));
        assertEquals(Map.of(), latencies.take("<50us:901 <100us:98 <250us:2 more:0"));
    }

    @Test
    void a_node_that_has_no_histogram_has_no_latencies() {
        assertEquals(Map.of(), latencies.take(""));
    }
}
