package org.consort.host.kernel.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import org.consort.Delivery;
import org.consort.host.base.wire.Entries;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts how often submissions wake the group's thread. */
class SubmissionWakeUpsTest {

    private int wakeUps;
    private long nowNanos = 1;
    private long nextSeq = 1;
    private final SubmissionQueue queue = new SubmissionQueue(1 << 20, 1 << 20, "closed", () -> wakeUps++, () -> {});

    @BeforeEach
    void open() {
        queue.timed(() -> nowNanos, nanos -> {});
        queue.open();
    }

    private void submit(int bytes, Delivery level) {
        queue.submitMessage(Entries.MESSAGE_TARGET, ByteBuffer.allocate(bytes), level);
    }

    private void send() {
        submit(100, Delivery.ATOMIC);
        assertTrue(queue.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES).isPresent());
    }

    private void deliver() {
        queue.claim(Delivery.ATOMIC, nextSeq++, 1);
    }

    /** Completes round trips of these durations, and leaves one more block in flight. */
    private void sendAfter(long... tripsMicros) {
        for (long micros : tripsMicros) {
            send();
            nowNanos += 1000 * micros;
            deliver();
        }
        send();
        wakeUps = 0;
    }

    @ParameterizedTest
    @CsvSource({"100, 500, 0", "100, 150, 1", "500, 500, 1", "100, 5000, 1", "10000, 50000, 1"})
    void submission_waits_for_a_frame_only_if_a_short_round_trip_is_mostly_queueing(
            long shortestMicros, long lastMicros, int expected) {
        sendAfter(shortestMicros, lastMicros);

        submit(100, Delivery.ATOMIC);

        assertEquals(expected, wakeUps);
    }

    @Test
    void delivery_of_the_last_block_in_flight_wakes_the_thread_for_waiting_submissions() {
        sendAfter(100, 500);
        send();
        submit(100, Delivery.ATOMIC);

        deliver();
        assertEquals(0, wakeUps);
        deliver();
        assertEquals(1, wakeUps);
    }

    @Test
    void single_blocking_caller_never_waits_for_a_frame() {
        sendAfter(100, 500);
        nowNanos += 500_000;
        deliver();
        assertEquals(0, wakeUps);

        submit(100, Delivery.ATOMIC);

        assertEquals(1, wakeUps);
    }

    @ParameterizedTest
    @CsvSource({"8192, ATOMIC", "100, RELIABLE", "100, BEST_EFFORT"})
    void full_blocks_and_other_delivery_levels_wake_the_thread_at_once(int bytes, Delivery level) {
        sendAfter(100, 500);

        submit(bytes, level);

        assertEquals(1, wakeUps);
    }

    @Test
    void round_trip_that_stays_longer_stops_counting_as_queueing() {
        sendAfter(100);
        for (int i = 0; i < 2000; i++) {
            nowNanos += 500_000;
            deliver();
            send();
        }
        wakeUps = 0;

        submit(100, Delivery.ATOMIC);

        assertEquals(1, wakeUps);
    }
}
