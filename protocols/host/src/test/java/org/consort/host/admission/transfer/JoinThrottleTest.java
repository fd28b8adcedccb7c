package org.consort.host.admission.transfer;

import static org.consort.host.admission.transfer.JoinThrottle.UNLIMITED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class JoinThrottleTest {

    private static final long TICK_NANOS = 100_000_000;
    private static final long LEAST = 1_000;

    private final JoinThrottle throttle = new JoinThrottle(LEAST, 0);
    private long nowNanos;
    private long processed;
    private long logBytes;
    private boolean hasCaughtUp;

    /** Runs the given number of ticks and returns the throttle's last limit. The speeds are in bytes per second. */
    private long run(int ticks, long joinerSpeed, long logSpeed) {
        long limit = UNLIMITED;
        for (int i = 0; i < ticks; i++) {
            nowNanos += TICK_NANOS;
            processed += joinerSpeed / 10;
            logBytes += logSpeed / 10;
            limit = throttle.limit(processed, logBytes, hasCaughtUp, nowNanos);
        }
        return limit;
    }

    @Test
    void writers_are_not_throttled_if_the_joiner_is_twice_as_fast_as_the_log() {
        assertEquals(UNLIMITED, run(100, 100_000, 50_000));
    }

    @Test
    void writers_are_not_throttled_once_the_joiner_has_caught_up() {
        hasCaughtUp = true;
        assertEquals(UNLIMITED, run(100, 100_000, 100_000));
    }

    @Test
    void after_a_second_without_catching_up_writers_are_together_limited_to_half_the_joiners_speed() {
        assertEquals(UNLIMITED, run(9, 100_000, 100_000));
        assertEquals(50_000, run(1, 100_000, 100_000));
        throttle.wrote(0, nowNanos);
        throttle.wrote(2, nowNanos);
        throttle.wrote(0, nowNanos);
        assertEquals(25_000, run(9, 100_000, 50_000));
        assertEquals(50_000, run(1, 100_000, 50_000));
    }

    @Test
    void writers_get_a_quarter_of_the_speed_of_a_far_behind_joiner_as_soon_as_it_is_measured() {
        assertEquals(UNLIMITED, run(2, 100_000, 10_000_000));
        assertEquals(25_000, run(1, 100_000, 10_000_000));
    }

    @Test
    void throttle_limit_is_never_below_the_configured_minimum() {
        assertEquals(LEAST, run(10, 100, 100_000));
    }

    @Test
    void writers_are_not_throttled_for_a_joiner_that_makes_no_progress() {
        run(10, 100_000, 100_000);
        assertEquals(UNLIMITED, run(5, 0, 50_000));
    }

    @Test
    void writers_stay_throttled_for_a_second_after_the_joiner_has_caught_up() {
        run(10, 100_000, 100_000);
        hasCaughtUp = true;
        assertEquals(50_000, run(9, 50_000, 50_000));
        assertEquals(UNLIMITED, run(1, 50_000, 50_000));
    }
}
