package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.consort.Group;
import org.junit.jupiter.api.Test;

class OutageWarningsTest {

    /**
     * Simulates a call that waits for 85 s in a group that becomes blocked after 60 s. Returns the durations, in
     * seconds, that the outage warnings report.
     */
    private static List<Long> warnedSeconds(Deadline call) {
        OutageWarnings warnings = new OutageWarnings(call.startNanos());
        return IntStream.rangeClosed(1, 85)
                .boxed()
                .flatMap(second -> warnings
                        .check(
                                call,
                                second <= 60 ? Group.State.ACTIVE : Group.State.BLOCKED,
                                call.startNanos() + TimeUnit.SECONDS.toNanos(second))
                        .stream())
                .map(Duration::toSeconds)
                .toList();
    }

    @Test
    void warnings_do_not_count_the_time_that_a_call_waited_before_the_outage() {
        assertEquals(List.of(10L, 20L), warnedSeconds(Deadline.uninterruptible(Long.MAX_VALUE)));
    }

    @Test
    void call_with_a_standby_deadline_produces_no_outage_warnings() throws InterruptedException {
        assertEquals(List.of(), warnedSeconds(Deadline.forStandby().withGrace()));
    }

    @Test
    void warnings_do_not_count_the_part_of_an_outage_before_the_call_started() {
        Deadline call = Deadline.forRequest();
        OutageWarnings warnings = new OutageWarnings(call.startNanos() - TimeUnit.MINUTES.toNanos(1));

        assertEquals(
                List.of(),
                warnings.check(call, Group.State.BLOCKED, call.startNanos() + OutageWarnings.CHECK_NANOS).stream()
                        .toList());
    }
}
