package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FailureLogTest {

    private final FailureLog log = new FailureLog(true);

    @Test
    void message_sent_before_the_killed_process_exited_does_not_count_as_recovery() {
        log.add(10);

        assertEquals(OptionalLong.empty(), log.recovered(10));
    }

    @Test
    void first_message_sent_after_the_killed_process_exited_counts_as_recovery() {
        log.add(10);
        long before = System.nanoTime();
        log.add(11);
        log.add(12);

        assertTrue(log.recovered(10).orElseThrow() >= before);
    }
}
