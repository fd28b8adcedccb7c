package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.consort.testkit.check.MemoryOrder;
import org.consort.testkit.check.MemoryOrder.Operation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the {@code MemoryOrder} checker with correct histories of a shared memory, and with histories that violate its
 * consistency guarantees.
 */
class MemoryOrderTest {

    private static final Optional<Long> NONE = Optional.empty();

    private final MemoryOrder order = new MemoryOrder();

    @BeforeEach
    void record_three_writes() {
        order.wrote(10, Map.of("x", 1L, "y", 1L));
        order.wrote(20, Map.of("x", 2L));
        order.wrote(30, Map.of("y", 3L));
    }

    @Test
    void readers_that_lag_by_different_amounts_are_accepted() {
        read("a", "x", 0);
        read("a", "y", 1);
        read("a", "x", 1);
        read("a", "y", 3);
        read("a", "x", 2);
        read("b", "y", 0);
        read("b", "y", 3);
        assertEquals(Optional.empty(), order.violation());
        assertEquals(7, order.size());
    }

    @Test
    void reading_an_older_value_after_a_newer_value_is_caught() {
        read("a", "x", 2);
        read("a", "x", 1);
        caught("went back in time");
    }

    @Test
    void reading_only_part_of_the_writes_of_an_entry_is_caught() {
        read("a", "x", 1);
        read("a", "y", 0);
        caught("saw a partial write");
    }

    @Test
    void two_readers_that_see_writes_in_different_orders_are_caught() {
        read("a", "x", 2);
        read("a", "y", 1);
        assertEquals(Optional.empty(), order.violation());
        read("b", "y", 3);
        read("b", "x", 1);
        caught("went back in time");
    }

    @Test
    void reading_a_value_that_was_never_written_is_caught() {
        read("a", "x", 7);
        caught("went back in time or saw a partial write");
    }

    @Test
    void session_must_read_its_own_write_or_a_later_write() {
        order.read("a", "x", 1, Optional.of(1L));
        read("a", "y", 0);
        order.read("a", "x", 2, Optional.of(1L));
        assertEquals(Optional.empty(), order.violation());
        order.read("b", "x", 1, Optional.of(2L));
        caught("went back in time");
    }

    @Test
    void session_that_does_not_see_its_own_write_before_that_write_is_published_is_caught() {
        order.read("a", "x", 0, Optional.of(9L));
        caught("its own write");
    }

    @Test
    void reading_a_value_older_than_an_index_that_the_session_has_observed_is_caught() {
        order.observedIndex("a", 20);
        read("a", "x", 1);
        caught("went back in time");
    }

    @Test
    void different_writes_reported_for_the_same_log_index_are_caught() {
        order.wrote(20, Map.of("x", 5L));
        caught("two values");
    }

    @Test
    void operations_consistent_with_log_order_and_real_time_order_are_accepted() {
        order.ordered(add(1, 4, 2));
        order.ordered(look(2, 5, 20, 2));
        order.ordered(look(6, 7, 40, 12));
        assertEquals(Optional.empty(), order.violation());
    }

    @Test
    void atomic_operation_that_does_not_read_the_latest_preceding_write_is_caught() {
        order.ordered(add(1, 2, 1));
        caught("is ordered before it");
    }

    @Test
    void exchange_that_reports_failure_but_wrote_a_value_is_caught() {
        order.wrote(40, Map.of("x", 12L));
        order.ordered(new Operation("exchanges", 1, 2, 40, true, Map.of("x", 2L), Map.of()));
        caught("nevertheless");
    }

    @Test
    void read_that_misses_a_write_acknowledged_before_the_read_started_is_caught() {
        order.ordered(add(1, 2, 2));
        order.ordered(look(3, 4, 30, 2));
        caught("had completed, but is ordered before it");
    }

    private static Operation add(long called, long told, long before) {
        return new Operation("adds", called, told, 40, true, Map.of("x", before), Map.of("x", 12L));
    }

    private static Operation look(long called, long told, long index, long value) {
        return new Operation("looks", called, told, index, false, Map.of("x", value), Map.of());
    }

    private void read(String session, String cell, long value) {
        order.read(session, cell, value, NONE);
    }

    private void caught(String what) {
        String violation = order.violation().orElse("nothing");
        assertTrue(violation.contains(what), violation);
    }
}
