package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.stream.Collectors;
import org.consort.MemberId;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A machine loses power, and its clock is a minute behind when it restarts. Its node must still become a member again.
 */
class ClockSetBackTest {

    @ParameterizedTest
    @ValueSource(strings = {"ring", "quorum"})
    void a_node_whose_clock_was_set_back_becomes_a_member_again(String protocol) {
        Schedule schedule = Schedule.quiet(5, 2)
                .load(new Schedule.Load(12_000, 20_000, 100, 1))
                .faults(
                        Schedule.at(1_000, new Fault.ClockSetBack("b", 60_000)),
                        Schedule.at(1_001, new Fault.Crash("b", false, 4_000)));

        SimResult result = protocol.equals("ring") ? RingRuns.whole(schedule) : QuorumRuns.whole(schedule);

        result.orThrow("ClockSetBackTest");
        // Check that b rejoined while messages were still being sent. Rejoining at the end proves nothing, because the
        // simulator then reports every dead process as dead.
        Map<MemberId, Long> delivered = result.history().all(Event.Delivered.class).stream()
                .filter(event -> event.at().name().equals("b"))
                .collect(Collectors.groupingBy(Event.Delivered::at, Collectors.counting()));
        assertEquals(2, delivered.values().stream().filter(count -> count > 30).count(), delivered::toString);
    }
}
