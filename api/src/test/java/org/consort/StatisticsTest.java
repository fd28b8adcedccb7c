package org.consort;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StatisticsTest {

    private final Statistics.Builder builder = Statistics.builder()
            .put("entries", 7)
            .put("suspected", true)
            .put("role", "42")
            .put("voters", List.of("a", "b"))
            .put("pause", new Statistics.Histogram(TimeUnit.MILLISECONDS, List.of(1L, 5L), List.of(3L, 0L, 1L)));
    private final Statistics statistics = builder.build();

    @Test
    void each_value_is_read_with_its_type() {
        assertEquals(7, statistics.number("entries"));
        assertTrue(statistics.flag("suspected", false));
        assertEquals(List.of("a", "b"), statistics.list("voters"));
        assertEquals(
                List.of(3L, 0L, 1L), statistics.histogram("pause").orElseThrow().counts());
    }

    @Test
    void a_text_is_never_parsed_as_a_number() {
        assertThrows(NoSuchElementException.class, () -> statistics.number("role"));
        assertEquals(-1, statistics.number("role", -1));
    }

    @Test
    void all_values_can_be_formatted() {
        assertEquals(
                Map.of(
                        "entries",
                        "7",
                        "suspected",
                        "true",
                        "role",
                        "42",
                        "voters",
                        "a,b",
                        "pause",
                        "<1ms:3 <5ms:0 more:1"),
                statistics.toMap());
    }

    @Test
    void later_changes_of_the_builder_do_not_change_the_statistics() {
        builder.put("later", 1);
        assertFalse(statistics.has("later"));
    }
}
