package org.consort.host.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RejoinBackoffTest {

    private final RejoinBackoff backoff = new RejoinBackoff(100, 1000);

    @Test
    void the_first_return_is_free_and_each_next_waits_twice_as_long() {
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
    void the_wait_has_a_bound_and_a_quiet_time_is_forgiven() {
        for (int i = 0; i < 50; i++) {
            backoff.recordFailure("a", 0);
        }
        assertEquals(1000, backoff.waitNanos("a", 0));
        backoff.recordFailure("a", 20_000);
        assertEquals(0, backoff.waitNanos("a", 20_000));
    }
}
