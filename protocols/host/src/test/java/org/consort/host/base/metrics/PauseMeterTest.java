package org.consort.host.base.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.ProtocolStack;
import org.consort.Statistics;
import org.junit.jupiter.api.Test;

class PauseMeterTest {

    private static final PauseMeter.Change CHANGE =
            new PauseMeter.Change(2, 10, ProtocolStack.of("quorum"), ProtocolStack.of("ring"));

    private final List<Long> pauses = new ArrayList<>();
    private final PauseMeter meter = new PauseMeter("orders", (change, nanos) -> pauses.add(nanos));

    @Test
    void a_pause_is_the_longest_time_between_two_deliveries_from_the_proposal_to_the_new_epoch() {
        meter.proposed(1_000_000);
        meter.delivered(1_500_000);
        meter.delivered(4_500_000);
        meter.changed(CHANGE);
        meter.delivered(6_500_000);
        assertEquals(List.of(3_000_000L), pauses);
        assertFalse(meter.isWatching());
    }

    @Test
    void gap_between_the_old_and_the_new_epoch_counts_towards_the_pause() {
        meter.proposed(0);
        meter.delivered(10_000);
        meter.changed(CHANGE);
        meter.delivered(7_010_000);
        assertEquals(List.of(7_000_000L), pauses);
    }

    @Test
    void abandoned_stack_proposal_records_no_pause() {
        meter.proposed(0);
        meter.abandoned();
        assertFalse(meter.isWatching());
        assertEquals(List.of(), pauses);
    }

    @Test
    void proposal_abandoned_after_the_stack_has_changed_does_not_end_the_measurement() {
        meter.proposed(0);
        meter.changed(CHANGE);
        meter.abandoned();
        meter.delivered(2_000_000);
        assertEquals(List.of(2_000_000L), pauses);
    }

    @Test
    void statistics_report_the_count_percentiles_and_histogram_of_the_pauses() {
        GroupCounters counters = new GroupCounters();
        assertEquals("0", described(counters).get("stack.pause.count"));
        for (long micros : List.of(300, 900, 1500, 4000, 9000, 70_000, 2_000_000)) {
            counters.pauses().add(micros * 1000);
        }
        Map<String, String> told = described(counters);
        assertEquals("7", told.get("stack.pause.count"));
        assertEquals("2000000", told.get("stack.pause.last.us"));
        assertEquals("4000", told.get("stack.pause.p50.us"));
        assertEquals("2000000", told.get("stack.pause.p99.us"));
        assertEquals(
                "<1ms:2 <2ms:1 <5ms:1 <10ms:1 <20ms:0 <50ms:0 <100ms:1 <1000ms:0 more:1",
                told.get("stack.pause.histogram"));
    }

    @Test
    void percentiles_cover_the_latest_pauses_and_the_maximum_covers_all() {
        GroupCounters counters = new GroupCounters();
        for (int i = 0; i < 3000; i++) {
            counters.pauses().add(i < 1500 ? 9_000_000 : 1_000_000);
        }
        Map<String, String> told = described(counters);
        assertEquals("3000", told.get("stack.pause.count"));
        assertEquals("1000", told.get("stack.pause.p99.us"));
        assertEquals("9000", told.get("stack.pause.max.us"));
    }

    private static Map<String, String> described(GroupCounters counters) {
        Statistics.Builder statistics = Statistics.builder();
        counters.describe(statistics);
        Map<String, String> told = statistics.build().toMap();
        told.keySet().removeIf(key -> !key.startsWith("stack.pause."));
        return told;
    }
}
