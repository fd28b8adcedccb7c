package org.consort.host.kernel.submission;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * Tests the adaptive limit of the submission queue. In these tests the group drains 10 KB per millisecond, so a
 * queueing delay of 20 ms corresponds to 200 KB.
 */
class QueueLimitTest {

    private static final long BURST_BYTES = 1_000_000;

    private final QueueLimit limit = new QueueLimit();
    private long nowNanos;

    private void overload() {
        for (int i = 0; i < 300; i++) {
            nowNanos += 1_000_000;
            limit.taken(0, 10_000, BURST_BYTES, nowNanos);
        }
    }

    private boolean refuses(long waitingBytes) {
        return limit.refuses(1000, waitingBytes, BURST_BYTES, () -> nowNanos);
    }

    @Test
    void burst_is_accepted_but_under_sustained_overload_the_limit_follows_the_drain_rate() {
        limit.accepted(1);
        assertFalse(refuses(BURST_BYTES));
        assertTrue(refuses(BURST_BYTES + 1));

        overload();

        assertFalse(refuses(190_000));
        assertTrue(refuses(210_000));
    }

    @Test
    void one_application_message_is_always_accepted_however_much_the_models_have_queued() {
        overload();

        assertFalse(refuses(5 * BURST_BYTES));
    }

    @Test
    void queue_limit_lowered_by_an_overload_accepts_bursts_again_after_an_idle_period() {
        limit.accepted(1);
        overload();
        assertTrue(refuses(BURST_BYTES));

        nowNanos += 2_000_000_000L;

        assertFalse(refuses(0));
        assertFalse(refuses(BURST_BYTES));
    }
}
