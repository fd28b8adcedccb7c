package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

class FullDiskTest {

    /**
     * Two of three members continue without the third, and lose power. The third can continue only if both return with
     * their last view.
     */
    @Test
    void member_writes_its_last_view_once_its_disk_has_space_so_the_group_survives_a_later_crash() {
        SimResult result = RingRuns.whole(Schedule.quiet(1, 3)
                .load(new Schedule.Load(9_000, 50_000, 100, 1))
                .faults(
                        Schedule.at(1_900, new Fault.DiskFull("b", 1_500)),
                        Schedule.at(2_000, new Fault.Split(Set.of("c"), 4_000)),
                        Schedule.at(5_000, new Fault.Kill("a", true, Fault.DiskFate.KEPT, 2_000)),
                        Schedule.at(5_000, new Fault.Kill("b", true, Fault.DiskFate.KEPT, 2_000))));

        result.orThrow("FullDiskTest");
        assertEquals(
                List.of(Event.Status.SETTLED, Event.Status.SETTLED, Event.Status.SETTLED),
                result.history().all(Event.FinalState.class).stream()
                        .map(Event.FinalState::status)
                        .toList());
    }
}
