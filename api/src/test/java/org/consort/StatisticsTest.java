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
    void numbers_flags_lists_and_histograms_are_read_back_with_their_own_types() {
        assertEquals(7, statistics.number("entries"));
        assertTrue(statistics.flag("suspected", false));
        assertEquals(List.of("a", "b"), statistics.list("voters"));
        assertEquals(
                List.of(3L, 0L, 1L), statistics.histogram("pause").orElseThrow().counts());
    }

    @Test
    void text_statistic_that_looks_like_a_number_cannot_be_read_as_a_number() {
        assertThrows(NoSuchElementException.class, () -> statistics.number("role"));
        assertEquals(-1, statistics.number("role", -1));
    }

    @Test
    void to_map_formats_the_values_of_all_types_as_strings() {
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
