package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GracefulLeaveTest {

    /**
     * The leaving member's last message may be lost when its links close. Without that message, the other member cannot
     * distinguish the leave from a partition.
     */
    @Test
    void remaining_member_continues_after_the_other_leaves_a_group_of_two() {
        for (String leaver : List.of("a", "b")) {
            for (int seed = 1; seed <= Seeds.scaled(10); seed++) {
                Fault.Leave leave = new Fault.Leave(leaver);
                SimResult result = RingRuns.whole(Schedule.quiet(seed, 2).faults(Schedule.at(100, leave)));
                result.orThrow("seed " + seed);
                assertEquals(
                        1, lastView(result, leaver.equals("b") ? "a" : "b").size(), leaver + " leaves, seed " + seed);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 1", "2, 20, 1", "3, 0, 2"})
    @Tag("full")
    void the_others_continue_when_half_of_forty_members_leave_at_once(long seed, int first, int step) {
        List<String> leavers = IntStream.range(0, 20)
                .mapToObj(i -> RandomSchedules.name(first + i * step))
                .toList();
        Schedule schedule = Schedule.quiet(seed, 40)
                .load(new Schedule.Load(300, 100_000, 100, 1))
                .withExtraFaults(leavers.stream()
                        .map(name -> Schedule.at(100, new Fault.Leave(name)))
                        .toList());

        SimResult result = QuorumRuns.whole(schedule);

        result.orThrow("seed " + seed);
        List<Event.FinalState> others = result.history().all(Event.FinalState.class);
        assertEquals(20, others.size());
        for (Event.FinalState other : others) {
            assertEquals(Event.Status.SETTLED, other.status(), other.how());
            assertEquals(20, lastView(result, other.at().name()).size());
        }
    }

    private static View lastView(SimResult result, String name) {
        return result.history().all(Event.Installed.class).stream()
                .filter(installed -> installed.at().name().equals(name))
                .reduce((former, latter) -> latter)
                .orElseThrow()
                .view();
    }
}
