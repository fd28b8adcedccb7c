package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consort.ProtocolStack;
import org.consort.ring.RingFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that members that wait for dead members continue once the crash reports give them enough information, no matter
 * which member received the reports first.
 */
class CrashReportsTest {

    private static final long RETURN_MILLIS = 2_500;

    /** The other members had started the next epoch when they lost power, and may not have persisted that yet. */
    @Test
    void survivor_continues_if_the_others_lose_power_right_after_a_stack_change() {
        ProtocolStack next = new ProtocolStack(RingFactory.TYPE, Map.of("window.bytes", "9000"));
        for (long gap = 10; gap <= 40; gap += 2) {
            for (long seed = 1; seed <= Seeds.scaled(5); seed++) {
                List<Schedule.Timed> faults = new ArrayList<>();
                faults.add(at(1_000, new Fault.ChangeStack("a", next)));
                for (String who : List.of("b", "c")) {
                    faults.add(at(900, new Fault.DiskSlow(who, seed % 2 * 30_000, 1_000)));
                    faults.add(at(1_000 + gap, new Fault.Crash(who, false, RETURN_MILLIS)));
                }
                continues("a", seed, 3, faults);
            }
        }
    }

    /**
     * The epoch ends right after a bypassed member has returned, before the other members have removed it from their
     * crash reports.
     */
    @Test
    void survivor_continues_after_a_stack_change_that_waited_for_a_bypassed_member() {
        ProtocolStack next = new ProtocolStack(RingFactory.TYPE, Map.of("window.bytes", "9000"));
        for (long seed = 1; seed <= Seeds.scaled(4); seed++) {
            List<Schedule.Timed> faults = List.of(
                    at(200, new Fault.Pause("c", 230)),
                    at(300, new Fault.ChangeStack("a", next)),
                    at(1_200, new Fault.Crash("a", true, -1)),
                    at(1_200, new Fault.Crash("b", true, -1)));
            continues("c", seed, 3, faults);
        }
    }

    /** The oldest member coordinates the view change, but was partitioned when the crash reports arrived. */
    @Test
    void group_continues_if_the_coordinator_missed_the_crash_reports() {
        for (long seed = 1; seed <= Seeds.scaled(20); seed++) {
            List<Schedule.Timed> faults = new ArrayList<>();
            faults.add(at(1_000, new Fault.Split(Set.of("a"), 2_000)));
            for (String who : List.of("c", "d", "e")) {
                faults.add(at(1_050, new Fault.Crash(who, true, -1)));
            }
            continues("a", seed, 5, faults);
        }
    }

    /**
     * Three of five agree on a view without b, and lose power before e consents. Only e knows that nothing was decided,
     * but b coordinates.
     */
    @Test
    void group_continues_if_the_coordinator_was_left_out_of_an_undecided_view() {
        for (long gap = 290; gap <= 390; gap += 50) {
            for (long seed = 1; seed <= Seeds.scaled(12); seed++) {
                List<Schedule.Timed> faults = new ArrayList<>();
                faults.add(at(1_000, new Fault.Split(Set.of("b"), 900)));
                faults.add(at(1_000, new Fault.DiskSlow("e", 600_000, 900)));
                for (String who : List.of("a", "c", "d")) {
                    faults.add(at(1_000 + gap, new Fault.Crash(who, false, RETURN_MILLIS)));
                }
                continues("e", seed, 5, faults);
            }
        }
    }

    /**
     * The members may receive the joiner's crash report before they have installed the view that contains the joiner.
     */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void group_continues_if_a_joiner_crashes_or_leaves_while_it_is_being_admitted(boolean crashes) {
        for (long gap = 25; gap <= 65; gap++) {
            Fault end = crashes ? new Fault.Crash("c", true, -1) : new Fault.Leave("c");
            continues(
                    "a",
                    gap,
                    2,
                    List.of(
                            at(1_000, new Fault.Join("c")),
                            at(1_000 + gap, end),
                            at(1_001 + gap, new Fault.Crash("b", true, -1))));
        }
    }

    /** The other member may have accepted the view with the joiner, but does not know whether it is committed. */
    @Test
    @Tag("full")
    void group_continues_if_the_leader_crashes_while_it_admits_a_joiner() {
        for (long gap = 25; gap <= 65; gap++) {
            List<Schedule.Timed> faults =
                    List.of(at(1_000, new Fault.Join("c")), at(1_000 + gap, new Fault.Crash("a", true, -1)));
            continues(QuorumRuns::whole, "b", schedule(gap, 2, faults));
        }
    }

    private static void continues(String who, long seed, int members, List<Schedule.Timed> faults) {
        continues(RingRuns::whole, who, schedule(seed, members, faults));
    }

    private static Schedule schedule(long seed, int members, List<Schedule.Timed> faults) {
        return Schedule.quiet(seed, members)
                .load(new Schedule.Load(10_000, 20_000, 100, 1))
                .withExtraFaults(faults);
    }

    private static void continues(Function<Schedule, SimResult> runs, String who, Schedule schedule) {
        SimResult result = runs.apply(schedule);

        result.orThrow("seed " + schedule.seed());
        Map<String, Long> delivered = result.history().all(Event.Delivered.class).stream()
                .collect(Collectors.groupingBy(event -> event.at().name(), Collectors.counting()));
        // Each member submits 50 messages per second, and all members are running during the first second.
        long before = 50L * schedule.members() + 50;
        assertTrue(delivered.get(who) > before + 200, delivered + ", " + schedule);
    }
}
