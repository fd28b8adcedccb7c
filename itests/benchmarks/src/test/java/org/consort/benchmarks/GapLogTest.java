package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class GapLogTest {

    private final GapLog log = new GapLog();

    @Test
    void delivery_pause_is_reported_with_its_full_length_for_every_time_span_that_it_overlaps() {
        for (long at : List.of(1_000_000L, 1_050_000L, 4_000_000L, 4_500_000L)) {
            log.delivered(at);
        }

        assertEquals(2_950_000, log.longest(0, 2_000_000));
        assertEquals(2_950_000, log.longest(3_000_000, 9_000_000));
        assertEquals(500_000, log.longest(4_000_000, 9_000_000));
        assertEquals(0, log.longest(5_000_000, 9_000_000));
    }

    @Test
    void time_spans_survive_a_round_trip_through_text() {
        List<TimeSpan> spans = List.of(new TimeSpan(1, 2), new TimeSpan(3, 40));

        assertEquals(spans, TimeSpan.read(TimeSpan.write(spans)));
    }
}
