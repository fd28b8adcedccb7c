package org.consort.host.kernel.submission;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The group takes 10 KB every millisecond, so 20 ms are 200 KB. */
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
    void a_burst_is_accepted_but_a_standing_queue_follows_the_rate() {
        limit.accepted(1);
        assertFalse(refuses(BURST_BYTES));
        assertTrue(refuses(BURST_BYTES + 1));

        overload();

        assertFalse(refuses(190_000));
        assertTrue(refuses(210_000));
    }

    @Test
    void one_message_is_accepted_behind_any_writes_of_the_models() {
        overload();

        assertFalse(refuses(5 * BURST_BYTES));
    }

    @Test
    void the_limit_ends_while_nobody_submits() {
        limit.accepted(1);
        overload();
        assertTrue(refuses(BURST_BYTES));

        nowNanos += 2_000_000_000L;

        assertFalse(refuses(0));
        assertFalse(refuses(BURST_BYTES));
    }
}
