package org.consort.simulation;

import java.util.List;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;

/**
 * A member leaves just as the leader crashes and the member's disk fills up, so the member cannot persist who the new
 * leader is. The member must wait for its disk without spinning, so that the run terminates.
 */
class FullDiskLeaverTest {

    private static final Schedule.Load LOAD = new Schedule.Load(4_000, 20_000, 100, 1);

    @Test
    void leaving_member_waits_for_its_full_disk_without_spinning() {
        for (long later = 0; later < Seeds.scaled(8); later++) {
            for (String who : List.of("b", "c", "d", "e")) {
                Schedule schedule = Schedule.quiet(later, 5)
                        .load(LOAD)
                        .faults(
                                Schedule.at(1_000, new Fault.Leave(who)),
                                Schedule.at(1_000 + later, new Fault.DiskFull(who, 2_000)),
                                Schedule.at(1_000 + later, new Fault.Crash("a", true, 3_000)));

                QuorumRuns.kept(schedule).orThrow(who + " leaves, all else " + later + " ms later");
            }
        }
    }
}
