package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.consort.Outcome;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies the table in {@code docs/reference/guarantees.md} that shows how many members may fail. */
@Tag("full")
class FailureTableTest {

    private static final int SEEDS = Seeds.scaled(3);
    private static final long APART_MILLIS = 2_000;

    /**
     * The ways in which members fail. A reported failure is a process crash with a crash report. A silent failure is
     * the loss of a machine.
     */
    private enum Failure {
        REPORTED(true, 0),
        SILENT(false, 0),
        REPORTED_ONE_BY_ONE(true, APART_MILLIS),
        SILENT_ONE_BY_ONE(false, APART_MILLIS);

        final boolean isReported;
        final long apartMillis;

        Failure(boolean isReported, long apartMillis) {
            this.isReported = isReported;
            this.apartMillis = apartMillis;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void group_tolerates_the_documented_number_of_simultaneous_failures(int members) throws IOException {
        List<Integer> row = row(members);

        assertTolerates(row.get(0), members, Failure.REPORTED, RingRuns::whole);
        assertTolerates(row.get(1), members, Failure.SILENT, RingRuns::whole);
        assertTolerates(row.get(2), members, Failure.REPORTED, QuorumRuns::whole);
        assertTolerates(row.get(3), members, Failure.SILENT, QuorumRuns::whole);
        assertTolerates(row.get(4), members, Failure.REPORTED, QuorumRuns::kept);
        assertTolerates(row.get(4), members, Failure.SILENT, QuorumRuns::kept);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void group_tolerates_sequential_failures_down_to_one_member_or_down_to_two_without_crash_reports(int members) {
        for (Function<Schedule, SimResult> stack :
                List.<Function<Schedule, SimResult>>of(RingRuns::whole, QuorumRuns::whole)) {
            assertTolerates(members - 1, members, Failure.REPORTED_ONE_BY_ONE, stack);
            assertTolerates(members - 2, members, Failure.SILENT_ONE_BY_ONE, stack);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void last_survivor_policy_lets_one_member_continue_without_crash_reports(int members) {
        assertTolerates(
                members - 1,
                members,
                Failure.SILENT,
                schedule -> RingRuns.whole(schedule.policy(View.Policy.LAST_SURVIVOR)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void ring_tolerates_as_many_simultaneous_crashes_as_its_resilience_setting(int resilience) {
        Map<String, String> settings = Map.of("resilience", String.valueOf(resilience));
        assertTolerates(
                resilience,
                2 * resilience + 1,
                Failure.REPORTED,
                schedule -> RingRuns.whole(schedule.settings(settings)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void durable_group_survives_a_power_loss_of_all_machines(int members) {
        SimResult result =
                QuorumRuns.kept(Schedule.quiet(1, members).faults(Schedule.at(300, new Fault.KillAll(true, 50))));

        result.orThrow("FailureTableTest");
        assertEquals(members, result.history().all(Event.FinalState.class).size());
    }

    /** Returns the numbers in the table's row for a group of this size. */
    private static List<Integer> row(int members) throws IOException {
        return Files.readAllLines(Path.of("../../docs/reference/guarantees.md")).stream()
                .filter(line -> line.matches("\\| " + members + " \\| \\d.*"))
                .flatMap(line -> Pattern.compile("\\d+").matcher(line).results().skip(1))
                .map(number -> Integer.valueOf(number.group()))
                .toList();
    }

    /** Asserts that the group continues after this many failures, and blocks after one more. */
    private static void assertTolerates(int failing, int members, Failure how, Function<Schedule, SimResult> stack) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Schedule quiet = Schedule.quiet(seed, members);
            String which = failing + " of " + members + ", " + how + ", seed " + seed;
            assertTrue(continues(stack, quiet, failing, how), which);
            assertFalse(failing + 1 < members && continues(stack, quiet, failing + 1, how), "more than " + which);
        }
    }

    private static boolean continues(Function<Schedule, SimResult> stack, Schedule quiet, int failing, Failure how) {
        List<Schedule.Timed> faults = new ArrayList<>();
        for (int i = 0; i < failing; i++) {
            String who = RandomSchedules.name((int) (quiet.seed() + i) % quiet.members());
            faults.add(Schedule.at(
                    1_000 + i * how.apartMillis, new Fault.Kill(who, !how.isReported, Fault.DiskFate.KEPT, -1)));
        }
        Schedule.Load load = new Schedule.Load(5_000 + failing * how.apartMillis, 20_000, 100, 1);

        SimResult result = stack.apply(quiet.load(load).withExtraFaults(faults));

        result.orThrow("FailureTableTest");
        // Count the acknowledgements between the last crash and the last submission. Each active member submits 50
        // messages per second, and the failed nodes restart only after the last submission.
        long answered = 0;
        long answeredUnderLoad = 0;
        for (Event event : result.history().events()) {
            if (event instanceof Event.Ended ended && ended.how() == Event.How.CRASHED) {
                answered = 0;
                answeredUnderLoad = 0;
            } else if (event instanceof Event.Settled settled && settled.outcome() instanceof Outcome.Done) {
                answered++;
            } else if (event instanceof Event.Submitted) {
                answeredUnderLoad = answered;
            }
        }
        return answeredUnderLoad > 50;
    }
}
