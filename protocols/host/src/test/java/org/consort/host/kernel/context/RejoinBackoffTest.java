package org.consort.host.kernel.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RejoinBackoffTest {

    private final RejoinBackoff backoff = new RejoinBackoff(100, 1000);

    @Test
    void first_rejoin_is_immediate_and_each_further_failure_doubles_the_backoff() {
        backoff.recordFailure("a", 0);
        assertEquals(0, backoff.waitNanos("a", 0));
        backoff.recordFailure("a", 0);
        assertEquals(100, backoff.waitNanos("a", 0));
        backoff.recordFailure("a", 0);
        assertEquals(200, backoff.waitNanos("a", 0));
        assertEquals(150, backoff.waitNanos("a", 50));
        assertEquals(0, backoff.waitNanos("b", 0));
    }

    @Test
    void member_that_stays_up_for_a_while_between_failures_gets_no_backoff() {
        for (long now = 0; now < 10_000; now += 1000) {
            backoff.recordFailure("a", now);
            assertEquals(0, backoff.waitNanos("a", now));
            backoff.recordReturn("a", now + 200);
        }
    }

    @Test
    void backoff_grows_if_a_member_fails_soon_after_each_rejoin_however_long_it_was_away() {
        for (long now = 0; now < 10_000; now += 2000) {
            backoff.recordFailure("a", now);
            backoff.recordReturn("a", now + 1700);
        }

        assertEquals(800, backoff.waitNanos("a", 8000));
    }

    @Test
    void backoff_is_capped_and_is_reset_after_a_period_without_failures() {
        for (int i = 0; i < 50; i++) {
            backoff.recordFailure("a", 0);
        }
        assertEquals(1000, backoff.waitNanos("a", 0));
        backoff.recordFailure("a", 20_000);
        assertEquals(0, backoff.waitNanos("a", 20_000));
    }
}
