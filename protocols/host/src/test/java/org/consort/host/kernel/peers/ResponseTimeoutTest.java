package org.consort.host.kernel.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ResponseTimeoutTest {

    private static final long MILLI = 1_000_000;

    private final ResponseTimeout timeout = new ResponseTimeout(150 * MILLI, 2_000 * MILLI);
    private long now;
    private long collection;
    private long processor;

    /**
     * Simulates a timer tick that is late by {@code lateMillis}. The other two arguments are the garbage collection
     * time and the CPU time that the process has used since the previous tick.
     */
    private boolean tick(long lateMillis, long collectionMillis, long processorMillis) {
        now += (100 + lateMillis) * MILLI;
        collection += collectionMillis * MILLI;
        processor += processorMillis * MILLI;
        return timeout.tick(now, lateMillis * MILLI, collection, processor);
    }

    private void run(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            assertFalse(tick(20, 50, 100));
        }
    }

    @Test
    void suspended_process_does_not_raise_the_timeout_even_during_a_garbage_collection() {
        for (long stop : new long[] {500, 500, 1_000, 10_000, 500}) {
            run(2);
            assertFalse(tick(stop - 100, 0, 100));
            assertFalse(tick(stop, stop + 20, 200));
        }
        assertEquals(150 * MILLI, timeout.ownNanos());
    }

    @Test
    void overloaded_machine_raises_the_timeout_by_at_most_a_third() {
        run(1);
        assertTrue(tick(290, 0, 50));
        assertEquals(200 * MILLI, timeout.ownNanos());
    }

    @Test
    void long_garbage_collection_raises_the_timeout_for_one_to_two_minutes() {
        run(1);
        assertTrue(tick(350, 400, 800));
        run(50);
        assertEquals(550 * MILLI, timeout.ownNanos());
        run(60);
        assertEquals(150 * MILLI, timeout.ownNanos());
    }

    @Test
    void response_timeout_never_exceeds_the_suspicion_timeout() {
        run(1);
        tick(5_000, 5_000, 5_000);
        assertEquals(2_000 * MILLI, timeout.ownNanos());
    }
}
