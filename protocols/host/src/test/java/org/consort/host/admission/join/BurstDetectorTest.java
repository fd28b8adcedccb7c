package org.consort.host.admission.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BurstDetectorTest {

    private static final long MIB = 1 << 20;
    private static final long SUSPICION_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int BLOCK_BYTES = 1 << 16;

    private BurstDetector detector = new BurstDetector(256 * MIB, SUSPICION_NANOS, 0);
    private long nowNanos;

    @Test
    void burst_that_fits_into_the_recent_log_is_not_an_overflow() {
        assertEquals(0, write(256, 5000));
    }

    @Test
    void sustained_write_rate_is_no_overflow_if_the_recent_log_holds_a_suspicion_timeout_of_writes() {
        detector = new BurstDetector(2048 * MIB, SUSPICION_NANOS, 0);

        assertEquals(0, write(50_000, 1000));
    }

    @Test
    void low_write_rate_is_not_an_overflow_even_with_a_small_recent_log() {
        detector = new BurstDetector(MIB, SUSPICION_NANOS, 0);

        assertEquals(0, write(5000, 100));
    }

    @Test
    void long_burst_is_an_overflow_but_the_slower_writes_after_it_are_not() {
        assertTrue(write(5000, 700) > 4600 * MIB);

        nowNanos += TimeUnit.MILLISECONDS.toNanos(10);

        assertEquals(0, write(1000, 50));
    }

    /**
     * Simulates writing the given amount at the given rate. Returns the number of bytes for which the detector reported
     * an overflow.
     */
    private long write(long mebibytes, long mebibytesPerSecond) {
        long overflowed = 0;
        for (long bytes = 0; bytes < mebibytes * MIB; bytes += BLOCK_BYTES) {
            nowNanos += TimeUnit.SECONDS.toNanos(BLOCK_BYTES) / (mebibytesPerSecond * MIB);
            overflowed += detector.overflows(BLOCK_BYTES, nowNanos) ? BLOCK_BYTES : 0;
        }
        return overflowed;
    }
}
