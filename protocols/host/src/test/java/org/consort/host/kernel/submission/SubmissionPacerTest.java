package org.consort.host.kernel.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class SubmissionPacerTest {

    private static final long MILLI = 1_000_000;
    private static final long VALID_NANOS = 1_000 * MILLI;
    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);

    private final SubmissionPacer pacer = new SubmissionPacer(VALID_NANOS);

    @Test
    void busy_member_is_paced_to_the_requested_rate_in_short_intervals_until_the_limit_expires() {
        pacer.limit(A, 1_000_000, 0);
        long bytes = 0;
        long now = 0;
        while (now < VALID_NANOS) {
            int allowed = pacer.allowedBytes(now);
            if (allowed > 0) {
                pacer.submitted(allowed, now);
                bytes += allowed;
            } else {
                assertTrue(pacer.nextDeadlineNanos() - now <= 6 * MILLI);
                now = pacer.nextDeadlineNanos();
            }
        }
        assertEquals(1_000_000.0, (double) bytes, 20_000.0);
        assertEquals(Integer.MAX_VALUE, pacer.allowedBytes(now));
    }

    @Test
    void a_large_entry_delays_the_next_by_200_ms_at_most() {
        pacer.limit(A, 1_000, 0);
        pacer.submitted(200_000, 0);
        assertEquals(0, pacer.allowedBytes(150 * MILLI));
        assertTrue(pacer.allowedBytes(200 * MILLI) > 0);
    }

    @Test
    void a_stream_of_large_entries_is_slowed_down_to_the_rate_after_a_minute() {
        long now = 0;
        long waitNanos = 0;
        while (now < 62_000 * MILLI) {
            pacer.limit(A, 250_000, now);
            pacer.submitted(150_000, now);
            assertEquals(0, pacer.allowedBytes(now));
            waitNanos = pacer.nextDeadlineNanos() - now;
            now += waitNanos;
        }
        assertEquals(600 * MILLI, waitNanos);
    }

    /**
     * The protocol may be refusing blocks when the deadline passes. If the deadline then stayed in the past, the thread
     * would spin.
     */
    @Test
    void pacer_requests_no_further_wakeup_once_its_deadline_has_fired() {
        pacer.limit(A, 1_000, 0);
        pacer.submitted(50, 0);
        assertEquals(0, pacer.allowedBytes(0));
        pacer.deadline();
        assertEquals(Long.MAX_VALUE, pacer.nextDeadlineNanos());
    }

    @Test
    void only_the_sponsor_that_requested_the_lowest_rate_can_raise_or_lift_the_limit() {
        pacer.limit(A, 2_000_000, 0);
        pacer.limit(B, 1_000_000, 0);
        int lowest = pacer.allowedBytes(0);
        pacer.limit(A, Long.MAX_VALUE, 0);
        assertEquals(lowest, pacer.allowedBytes(0));
        pacer.limit(B, Long.MAX_VALUE, 0);
        assertEquals(Integer.MAX_VALUE, pacer.allowedBytes(0));
    }
}
