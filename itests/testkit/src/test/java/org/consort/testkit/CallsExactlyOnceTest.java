package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.consort.testkit.check.CallsExactlyOnce;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the {@code CallsExactlyOnce} checker. Each test starts with a correct history of calls, and most then add one
 * anomaly that the checker must catch.
 */
class CallsExactlyOnceTest {

    private final CallsExactlyOnce calls = new CallsExactlyOnce();

    @BeforeEach
    void recordCorrectHistory() {
        List.of("a", "b", "c", "d").forEach(calls::called);
        calls.acknowledged("a", new CallsExactlyOnce.Told("one", 1, "a"), 10);
        calls.unknown("b");
        calls.notExecuted("c");
        calls.acknowledged("d", new CallsExactlyOnce.Told("one", 3, "d"), 20);
        calls.read("x", "one", List.of("a", "b", "d"), 30);
        calls.read("y", "one", List.of("a"), 15);
        calls.holds("z", "one", List.of("a", "b"));
        assertEquals(Optional.empty(), calls.violation());
    }

    private void caught(String what) {
        assertTrue(calls.violation().orElse("nothing").startsWith(what), calls.violation() + " instead of " + what);
    }

    @Test
    void replica_with_a_diverged_call_history_is_caught() {
        calls.holds("z", "one", List.of("a", "d"));
        caught("diverged");
    }

    @Test
    void a_call_that_was_executed_twice_is_caught() {
        calls.read("x", "one", List.of("a", "b", "d", "a"), 30);
        caught("twice");
    }

    @Test
    void executed_call_that_was_reported_as_not_executed_is_caught() {
        calls.read("x", "one", List.of("a", "b", "d", "c"), 30);
        caught("executed");
    }

    @Test
    void result_that_claims_the_position_of_another_call_is_caught() {
        calls.called("e");
        calls.acknowledged("e", new CallsExactlyOnce.Told("one", 2, "e"), 25);
        caught("misplaced");
    }

    @Test
    void result_from_a_discarded_execution_is_caught() {
        calls.called("e");
        calls.acknowledged("e", new CallsExactlyOnce.Told("one", 4, "e@x"), 35);
        calls.read("x", "one", List.of("a", "b", "d", "e@y"), 34);
        caught("misplaced");
    }

    @Test
    void an_acknowledged_call_that_is_lost_is_caught() {
        calls.called("e");
        calls.acknowledged("e", new CallsExactlyOnce.Told("one", 4, "e"), 25);
        caught("lost");
    }

    @Test
    void newly_bootstrapped_service_is_checked_as_a_separate_history() {
        calls.called("e");
        calls.acknowledged("e", new CallsExactlyOnce.Told("two", 1, "e"), 40);
        calls.read("x", "two", List.of("e"), 50);
        assertEquals(Optional.empty(), calls.violation());
        assertEquals(2, calls.lineages());
    }

    @Test
    void recording_a_second_outcome_for_a_call_is_rejected() {
        assertThrows(IllegalStateException.class, () -> calls.unknown("a"));
    }
}
