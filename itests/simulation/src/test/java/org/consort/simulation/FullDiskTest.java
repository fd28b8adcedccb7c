package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

/**
 * Two of three members continue without the third, and lose power. The third can continue only when both return with their last view. One of them had
 * a full disk.
 */
class FullDiskTest {

    @Test
    void the_last_view_is_kept_on_a_disk_without_free_space() {
        // The second incarnation begins a new file.
        assertRecovers(
                new Schedule.Timed(100, new Fault.DiskSmall("b", 0)),
                new Schedule.Timed(200, new Fault.Crash("b", true, 100)));
    }

    @Test
    void the_last_view_is_written_when_the_disk_works_again() {
        assertRecovers(new Schedule.Timed(1_900, new Fault.DiskFull("b", 1_500)));
    }

    private static void assertRecovers(Schedule.Timed... diskFaults) {
        List<Schedule.Timed> faults = new ArrayList<>(List.of(diskFaults));
        faults.add(new Schedule.Timed(2_000, new Fault.Split(Set.of("c"), 4_000)));
        faults.add(new Schedule.Timed(5_000, new Fault.Crash("a", false, 2_000)));
        faults.add(new Schedule.Timed(5_000, new Fault.Crash("b", false, 2_000)));

        SimResult result = RingRuns.whole(Schedule.quiet(1, 3)
                .load(new Schedule.Load(9_000, 50_000, 100, 1))
                .alsoFaults(faults));

        result.orThrow("FullDiskTest");
        assertEquals(
                List.of(Event.Rest.SETTLED, Event.Rest.SETTLED, Event.Rest.SETTLED),
                result.history().all(Event.Stood.class).stream()
                        .map(Event.Stood::rest)
                        .toList());
    }
}
