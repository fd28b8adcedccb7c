package org.consort.host.kernel.submission;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The group takes 10 KB every millisecond, so 20 ms are 200 KB. */
class QueueLimitTest {

    private static final int BULK = 7;
    private static final int OTHER = 8;

    private final QueueLimit limit = new QueueLimit();
    private long nowNanos;

    private void drain(int millis, long leftBytes) {
        for (int i = 0; i < millis; i++) {
            nowNanos += 1_000_000;
            limit.taken(0, 10_000, leftBytes, nowNanos);
        }
    }

    @Test
    void a_standing_queue_is_closed_to_whoever_fills_it_and_to_a_model_only_after_a_second() {
        drain(300, 5_000_000);
        limit.added(1, BULK, 150_000);
        assertFalse(limit.refuses(BULK, 40_000, false, false));
        assertTrue(limit.refuses(BULK, 60_000, false, false));
        assertFalse(limit.refuses(BULK, 60_000, true, false));

        drain(1000, 5_000_000);

        assertTrue(limit.refuses(BULK, 60_000, true, false));
        limit.added(2, BULK, 1_000_000);
        assertFalse(limit.refuses(BULK, 100, true, false));
        assertFalse(limit.refuses(OTHER, 1_000_000, true, false));
    }

    @Test
    void the_limit_ends_while_nobody_submits() {
        drain(3000, 5_000_000);

        limit.empty(() -> nowNanos + 2_000_000_000L);

        limit.added(1, BULK, 5_000_000);
        assertFalse(limit.refuses(BULK, 1000, true, false));
    }

    @Test
    void a_batch_that_has_drained_leaves_no_limit_for_the_next() {
        drain(3000, 5_000_000);
        drain(1, 0);

        limit.added(1, BULK, 5_000_000);

        assertFalse(limit.refuses(BULK, 1000, true, false));
    }
}
