package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * Tests the limit on the backlog that a ring keeps for bypassed members. The simulated ring is saturated: in each
 * period, it delivers as many bytes as the limit allows.
 */
class BacklogLimitTest {

    private static final int WINDOW_BYTES = 1 << 20;
    private static final long LIMIT_BYTES = 1 << 26;
    private static final long PERIOD_MILLIS = 20;

    private final BacklogLimit limit =
            new BacklogLimit(new RingSettings(RingSettings.ALL, WINDOW_BYTES, LIMIT_BYTES), () -> 0);
    private long nowMillis;

    @Test
    void ring_runs_at_full_speed_up_to_the_backlog_limit_and_then_waits_only_briefly() {
        limit.tick(0);
        assertEquals(LIMIT_BYTES, period(0));

        while (!limit.isExhausted()) {
            assertEquals(0, period(0));
        }

        assertEquals(180, nowMillis);
    }

    @Test
    void a_member_that_falls_silent_again_slows_the_ring_only_briefly() {
        limit.changed(LIMIT_BYTES / 2);
        period(100_000);

        while (period(0) == 0) {
            assertTrue(nowMillis < 200);
        }
    }

    @Test
    void ring_is_slowed_to_half_the_speed_of_a_slow_bypassed_member_until_its_backlog_is_drained() {
        limit.changed(LIMIT_BYTES / 2);
        int confirmedBytes = 100_000;

        while (limit.bytes() > WINDOW_BYTES + confirmedBytes) {
            assertEquals(confirmedBytes / 2, period(confirmedBytes));
            assertFalse(limit.isExhausted());
            assertTrue(nowMillis < PERIOD_MILLIS * (LIMIT_BYTES / confirmedBytes + 20));
        }
    }

    /**
     * Simulates one period in which the bypassed member confirms the given number of bytes. Returns the number of bytes
     * that the ring delivered.
     */
    private long period(long confirmedBytes) {
        nowMillis += PERIOD_MILLIS;
        if (confirmedBytes > 0) {
            limit.changed(-confirmedBytes);
        }
        limit.tick(nowMillis * 1_000_000);
        long delivered = Math.max(0, limit.allowanceBytes());
        limit.changed(delivered);
        limit.tick(nowMillis * 1_000_000);
        return delivered;
    }
}
