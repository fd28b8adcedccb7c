package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.control.machine.ControlFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;

/** Members report a problem while it lasts, and only then. */
class ReportedStateTest {

    private final StateRecorder hearing = new StateRecorder();

    @Test
    void listeners_are_notified_when_a_disk_fails_and_when_it_works_again() {
        Schedule schedule = Schedule.quiet(1, 3)
                .load(new Schedule.Load(2_000, 20_000, 100, 1))
                .faults(Schedule.at(500, new Fault.DiskFull("b", 400)));

        runOnDisk(schedule);

        // Ignore the reports that b's vote does not count, which occur at the start and during the disk failure.
        List<String> ofB = hearing.heard.stream()
                .filter(one -> one.startsWith("b ACTIVE") && !one.contains("vote"))
                .toList();
        assertEquals(3, ofB.size(), hearing.heard::toString);
        assertEquals("b ACTIVE ", ofB.get(0));
        assertTrue(ofB.get(1).startsWith("b ACTIVE this member's disk is failing: "), ofB::toString);
        assertEquals("b ACTIVE ", ofB.get(2));
        assertTrue(hearing.heard.stream().noneMatch(one -> one.startsWith("a ACTIVE t") || one.contains("BLOCKED")));
    }

    @Test
    void members_with_small_disks_report_no_disk_failure_while_another_member_is_silent() {
        runOnDisk(Schedule.quiet(1, 3)
                .load(new Schedule.Load(8_000, 10_000, 1_000, 1))
                .faults(
                        Schedule.at(0, new Fault.DiskSmall("a", 400_000)),
                        Schedule.at(0, new Fault.DiskSmall("b", 400_000)),
                        Schedule.at(100, new Fault.Crash("c", false, -1))));

        assertNeverReported("disk is failing");
    }

    @Test
    void no_member_reports_blocked_while_nodes_join() {
        for (long seed = 1; seed <= Seeds.scaled(10); seed++) {
            Schedule schedule = Schedule.quiet(seed, 3).faults(Schedule.at(100, new Fault.Join("d")));
            ClusterSim.run(new ClusterSim.Plan(new RingFactory(), List.of(hearing), Map.of()), schedule)
                    .orThrow("ReportedStateTest");
            runOnDisk(schedule);
        }

        assertNeverReported("BLOCKED");
    }

    private void assertNeverReported(String text) {
        assertTrue(hearing.heard.contains("b ACTIVE "));
        assertEquals(
                List.of(),
                hearing.heard.stream().filter(one -> one.contains(text)).toList());
    }

    private void runOnDisk(Schedule schedule) {
        Map<String, String> settings = Map.of("quorum.storage", "durable", "storage.log.bytes", "100000");
        ClusterSim.Plan plan =
                new ClusterSim.Plan(List.of(new QuorumFactory()), List.of(hearing), settings, Optional.empty(), true);
        ClusterSim.run(plan, schedule).orThrow("ReportedStateTest");
    }

    /** Records the state changes of each group from its creation on. */
    private static final class StateRecorder extends WrappedFactory {
        private final List<String> heard = new ArrayList<>();

        StateRecorder() {
            super(new ControlFactory());
        }

        @Override
        public Model create(Settings settings, Group group) {
            group.listen(new GroupListener() {
                @Override
                public void onState(Group.State state, String why) {
                    heard.add(group.self().name() + " " + state + " " + why);
                }
            });
            return wrapped.create(settings, group);
        }
    }
}
