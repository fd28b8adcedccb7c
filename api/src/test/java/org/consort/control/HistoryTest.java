package org.consort.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.control.History.Comparison;
import org.junit.jupiter.api.Test;

class HistoryTest {

    @Test
    void histories_with_equal_heads_compare_as_the_same() {
        assertInstanceOf(Comparison.Same.class, history("abc", 0).compare(history("abc", 2)));
        assertInstanceOf(Comparison.Same.class, history("", 0).compare(history("", 0)));
    }

    @Test
    void history_that_extends_another_is_ahead_and_its_prefix_is_behind() {
        assertEquals(new Comparison.Ahead(2), history("abc", 0).compare(history("a", 0)));
        assertEquals(new Comparison.Behind(2), history("a", 0).compare(history("abc", 0)));
        assertEquals(new Comparison.Ahead(3), history("abc", 0).compare(history("", 0)));
    }

    @Test
    void a_divergence_names_the_first_record_that_differs() {
        for (int first = 0; first < 6; first++) {
            String other = "abcdef".substring(0, first) + "xyzuvwq".substring(first);
            Comparison comparison = history("abcdef", 0).compare(history(other, 0));

            Comparison.Diverged diverged = assertInstanceOf(Comparison.Diverged.class, comparison);
            assertEquals(first + 1, diverged.mine().number());
            assertEquals(first + 1, diverged.theirs().number());
            assertTrue(diverged.first());
        }
    }

    @Test
    void divergence_before_the_oldest_retained_record_is_not_reported_as_the_first_difference() {
        Comparison comparison = history("abcdef", 3).compare(history("xyzuvw", 0));

        Comparison.Diverged diverged = assertInstanceOf(Comparison.Diverged.class, comparison);
        assertEquals(4, diverged.mine().number());
        assertEquals(false, diverged.first());
    }

    @Test
    void comparison_is_unknown_if_the_overlapping_records_are_no_longer_retained() {
        assertInstanceOf(Comparison.Unknown.class, history("abcdef", 5).compare(history("abc", 0)));
    }

    /**
     * Builds a history with one record per letter, without the first {@code forgotten} records. The fake hash of a
     * record is the string of all letters so far, so it depends on all earlier records, as a real hash does.
     */
    private static History history(String letters, int forgotten) {
        List<HistoryRecord> records = IntStream.range(forgotten, letters.length())
                .mapToObj(i -> new HistoryRecord(
                        i + 1,
                        new Receipt(1, i),
                        i,
                        "type",
                        new MemberId("a", 1),
                        Decision.Status.COMMITTED,
                        letters.substring(0, i + 1)))
                .toList();
        return new History(new HistoryHead(letters.length(), letters), records);
    }
}
