package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member that yields keeps the group's state until it has it again. So the state is not lost with the only member
 * that has it meanwhile.
 */
class RetainedStateTest {

    private static List<Long> moments(long fromMillis, long toMillis, long stepMillis) {
        return Seeds.sample(LongStream.iterate(fromMillis, at -> at < toMillis, at -> at + stepMillis)
                .boxed()
                .toList());
    }

    private static Fault crash(String who, long restartMillis) {
        return new Fault.Kill(who, false, Fault.DiskFate.KEPT, restartMillis);
    }

    private static Fault powerLoss(String who, long restartMillis) {
        return new Fault.Kill(who, true, Fault.DiskFate.KEPT, restartMillis);
    }

    /**
     * Most members lose their power. Another one continues with the remaining copies, and crashes at any moment after
     * that.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_member_that_continued_with_the_remaining_copies_crashes(boolean isRing) {
        for (long then : moments(2_500, 4_500, 25)) {
            List<Schedule.Timed> faults = new ArrayList<>();
            if (isRing) {
                faults.add(at(200, new Fault.Split(Set.of("a", "b"), 1_500)));
            }
            for (String who : List.of("c", "d", "e")) {
                faults.add(at(1_000, powerLoss(who, 1_000)));
            }
            faults.add(at(then, crash("a", 500)));
            keeps(isRing ? RingRuns::whole : QuorumRuns::whole, then, 5, faults);
        }
    }

    /** The third one was cut off meanwhile, and is about to join again. */
    @Test
    void the_last_of_two_members_crashes() {
        for (long then : moments(1_500, 2_500, 10)) {
            keeps(
                    RingRuns::whole,
                    then,
                    3,
                    List.of(
                            at(200, new Fault.Split(Set.of("c"), 1_300)),
                            at(1_000, crash("b", 3_000)),
                            at(then, crash("a", 1_000))));
        }
    }

    /** The joiner has received everything already. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_only_member_crashes_while_it_admits_another_one(boolean isRing) {
        for (long then : moments(1_050, 1_300, 5)) {
            keeps(
                    isRing ? RingRuns::whole : QuorumRuns::whole,
                    then,
                    1,
                    List.of(at(1_000, new Fault.Join("b")), at(then, crash("a", 1_000))));
        }
    }

    /** c was cut off first, and is blocked with old state. Then b was, which yields to a. */
    @Test
    void a_blocked_member_yields_to_a_node_that_has_retained_more() {
        for (long then : moments(3_000, 3_600, 20)) {
            SimResult result = keeps(
                    RingRuns::whole,
                    then,
                    4,
                    List.of(
                            at(200, new Fault.Split(Set.of("c"), 4_000)),
                            at(1_200, new Fault.Split(Set.of("b"), 1_800)),
                            at(2_000, crash("d", 3_500)),
                            at(then, crash("a", 2_500))));

            List<View> views = result.history().all(Event.Began.class).stream()
                    .map(Event.Began::view)
                    .toList();
            long continued = views.stream()
                    .filter(view -> view.timeline() != views.get(0).timeline())
                    .mapToLong(View::index)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            assertTrue(continued > 150, "c has about 40 entries; continued at " + continued + ", " + then);
        }
    }

    private static SimResult keeps(
            Function<Schedule, SimResult> runs, long seed, int members, List<Schedule.Timed> faults) {
        Schedule quiet = Schedule.quiet(seed, members);
        // The slower the network, the longer only one member has the state.
        NetworkConditions slow = new NetworkConditions(10_000_000, 20_000_000, 0, 0, 1 << 20);
        Schedule.Load load = new Schedule.Load(8_000, 20_000, 100, 1);
        Schedule schedule = new Schedule(seed, members, quiet.policy(), quiet.settings(), slow, load, List.of())
                .withExtraFaults(faults);

        SimResult result = runs.apply(schedule);

        result.orThrow("seed " + seed + ", " + faults);
        // If the group is bootstrapped again, nothing of this is recorded.
        List<Event.FinalState> finalState = result.history().all(Event.FinalState.class);
        boolean hasOnlyOneHadIt =
                members == 1 && result.history().all(Event.Adopted.class).isEmpty();
        assertTrue(!finalState.isEmpty() || hasOnlyOneHadIt, () -> "the state was lost: " + faults);
        assertTrue(finalState.stream().allMatch(one -> one.status() == Event.Status.SETTLED), finalState::toString);
        return result;
    }
}
