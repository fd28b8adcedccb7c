package org.consort.host.base.network;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the congestion window in virtual time, with a sender that always has data and a link that has an unbounded
 * queue.
 */
class CongestionWindowTest {

    private static final long MILLI = 1_000_000;

    private record Answer(long offset, long atNanos) {}

    private final CongestionWindow window = new CongestionWindow(4 << 20);
    private final Queue<Answer> answers = new ArrayDeque<>();
    private long nowNanos;
    private long linkFreeNanos;
    private long sent;
    private long received;
    private long logMegabits;
    private long logBytes;
    private long longestQueueNanos;

    @ParameterizedTest
    @CsvSource({"8, 1", "20, 1", "100, 1", "1000, 1", "8, 100", "100, 100"})
    void window_saturates_the_link_and_keeps_its_queue_short(long megabits, long tripMillis) {
        double share = run(megabits, tripMillis, 20);
        assertTrue(share > 0.9, "used " + share);
        assertTrue(longestQueueNanos < (40 + tripMillis / 4) * MILLI, "queued for " + longestQueueNanos);
    }

    @Test
    void window_shrinks_the_queue_when_the_link_becomes_slower() {
        run(100, 1, 2);
        run(8, 1, 2);
        assertTrue(run(8, 1, 5) > 0.9);
        assertTrue(longestQueueNanos < 40 * MILLI, "queued for " + longestQueueNanos);
    }

    @Test
    void sender_is_not_starved_by_a_delay_that_other_traffic_causes() {
        run(100, 1, 2);
        run(100, 100, 4);
        double share = run(100, 100, 5);
        assertTrue(share > 0.9, "used " + share);
    }

    /** The group's own traffic delays the acknowledgements, except for occasional short periods with a low delay. */
    @Test
    void transfer_outpaces_the_log_of_a_busy_group_and_still_limits_its_queue() {
        logMegabits = 100;
        for (int i = 0; i < 5; i++) {
            run(1000, 1, 1);
            double share = run(1000, 80, 2);
            assertTrue(share * 1000 > 2 * logMegabits, "used " + share);
        }
        run(8, 1, 10);
        run(8, 1, 5);
        assertTrue(longestQueueNanos < 130 * MILLI, "queued for " + longestQueueNanos);
    }

    /** Simulates the link for the given time. Returns the fraction of the link's capacity that was used. */
    private double run(long megabits, long tripMillis, long seconds) {
        long nanosPerByte = 8_000 / megabits;
        long before = received;
        longestQueueNanos = 0;
        for (long end = nowNanos + seconds * 1000 * MILLI; nowNanos < end; ) {
            while (sent < received + window.bytes()) {
                sent += window.chunkBytes();
                linkFreeNanos = Math.max(linkFreeNanos, nowNanos) + window.chunkBytes() * nanosPerByte;
                longestQueueNanos = Math.max(longestQueueNanos, linkFreeNanos - nowNanos);
                answers.add(new Answer(sent, linkFreeNanos + tripMillis * MILLI));
                window.sent(sent, sent - received, logBytes, nowNanos);
            }
            Answer answer = answers.remove();
            long waitNanos = Math.max(0, answer.atNanos() - nowNanos);
            nowNanos += waitNanos;
            logBytes += waitNanos * logMegabits / 8_000;
            received = answer.offset();
            window.received(received, logBytes, nowNanos);
        }
        return (double) (received - before) * nanosPerByte / (seconds * 1000 * MILLI);
    }
}
