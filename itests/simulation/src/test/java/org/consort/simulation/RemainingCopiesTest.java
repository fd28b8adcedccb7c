package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.MemberId;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A blocked group in memory continues with what is left of its state when all others are back without any. */
class RemainingCopiesTest {

    private static final int SEEDS = Seeds.scaled(10);

    /** The votes of the dead majority are lost with their processes. */
    @ParameterizedTest
    @CsvSource({"3, 1", "4, 1", "5, 1", "5, 2"})
    void most_members_of_a_quorum_crash_and_return(int members, int remaining) {
        List<Schedule.Timed> faults = kill(names(remaining, members), true, Fault.DiskFate.KEPT);
        assertComplete(QuorumRuns::whole, members, faults);
    }

    /** The others continued without those that were cut off, and then lost their power. */
    @ParameterizedTest
    @CsvSource({"3, 1", "4, 1", "5, 2"})
    void a_ring_continued_without_the_remaining_members_and_lost_its_power(int members, int remaining) {
        List<Schedule.Timed> faults = kill(names(remaining, members), true, Fault.DiskFate.KEPT);
        faults.add(Schedule.at(200, new Fault.Split(names(0, remaining), 1_500)));
        assertComplete(RingRuns::whole, members, faults);
    }

    /**
     * Messages from the dead still arrive when it runs again. They say that the group continued, but nobody is left who
     * has its state.
     */
    @Test
    void a_ring_continued_without_a_member_that_was_stopped() {
        List<Schedule.Timed> faults = kill(Set.of("b", "c"), true, Fault.DiskFate.KEPT);
        faults.add(Schedule.at(200, new Fault.Pause("a", 1_500)));
        assertComplete(RingRuns::whole, 3, faults);
    }

    /** They can't say who else was in the group. */
    @Test
    void members_that_lost_their_disks_too_do_not_count() {
        List<Schedule.Timed> faults = kill(Set.of("b", "c"), true, Fault.DiskFate.EMPTIED);
        faults.add(Schedule.at(200, new Fault.Split(Set.of("a"), 1_500)));
        for (long seed = 1; seed <= SEEDS; seed++) {
            List<Event.FinalState> finalState = run(RingRuns::whole, schedule(seed, 3, faults));
            assertTrue(finalState.stream().allMatch(one -> one.status() == Event.Status.BLOCKED), finalState::toString);
            assertTrue(finalState.get(0).how().contains("b, c returned without files"), finalState::toString);
        }
    }

    private static void assertComplete(Function<Schedule, SimResult> runs, int members, List<Schedule.Timed> faults) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            List<Event.FinalState> finalState = run(runs, schedule(seed, members, faults));
            assertEquals(members, finalState.size());
            assertTrue(finalState.stream().allMatch(one -> one.status() == Event.Status.SETTLED), finalState::toString);
        }
    }

    private static List<Schedule.Timed> kill(Set<String> names, boolean power, Fault.DiskFate disks) {
        return names.stream()
                .sorted()
                .map(who -> Schedule.at(1_000, new Fault.Kill(who, power, disks, 1_000)))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Schedule schedule(long seed, int members, List<Schedule.Timed> faults) {
        return Schedule.quiet(seed, members)
                .load(new Schedule.Load(8_000, 20_000, 100, 1))
                .withExtraFaults(faults);
    }

    /** Returns how the nodes are in the end. */
    private static List<Event.FinalState> run(Function<Schedule, SimResult> runs, Schedule schedule) {
        SimResult result = runs.apply(schedule);

        result.orThrow("seed " + schedule.seed());
        List<Event.FinalState> finalState = result.history().all(Event.FinalState.class);
        // If the group had been bootstrapped again, none would have been there from the beginning.
        Set<MemberId> first = result.history().all(Event.Began.class).stream()
                .filter(began -> began.view().number() <= schedule.members())
                .map(Event.Began::at)
                .collect(Collectors.toSet());
        assertTrue(finalState.stream().anyMatch(one -> first.contains(one.at())), finalState::toString);
        return finalState;
    }

    private static Set<String> names(int from, int to) {
        return IntStream.range(from, to).mapToObj(RandomSchedules::name).collect(Collectors.toSet());
    }
}
