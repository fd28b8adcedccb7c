package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.host.HostInternals;
import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.member.MemberParts;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a blocked in-memory group continues with the remaining copies of its state, once all other nodes have
 * restarted without any state.
 */
class RemainingCopiesTest {

    private static final int SEEDS = Seeds.scaled(10);

    /** The votes of the dead majority are lost with their processes. */
    @ParameterizedTest
    @CsvSource({"3, 1", "4, 1", "5, 1", "5, 2"})
    void quorum_group_recovers_after_most_members_crash_and_restart(int members, int remaining) {
        List<Schedule.Timed> faults = kill(names(remaining, members), true, Fault.DiskFate.KEPT);
        assertComplete(QuorumRuns::whole, members, faults);
    }

    /** The majority continued without the partitioned members, and then lost power. */
    @ParameterizedTest
    @CsvSource({"3, 1", "4, 1", "5, 2"})
    void ring_recovers_from_the_excluded_members_after_the_majority_loses_power(int members, int remaining) {
        List<Schedule.Timed> faults = kill(names(remaining, members), true, Fault.DiskFate.KEPT);
        faults.add(Schedule.at(200, new Fault.Split(names(0, remaining), 1_500)));
        assertComplete(RingRuns::whole, members, faults);
    }

    /**
     * Messages from the dead members still arrive when the paused member resumes. They report that the group continued,
     * but no surviving node has that newer state.
     */
    @Test
    void ring_recovers_from_a_paused_member_after_the_other_members_lose_power() {
        List<Schedule.Timed> faults = kill(Set.of("b", "c"), true, Fault.DiskFate.KEPT);
        faults.add(Schedule.at(200, new Fault.Pause("a", 1_500)));
        assertComplete(RingRuns::whole, 3, faults);
    }

    /** Without their files, the restarted nodes cannot report which other nodes were in the group. */
    @Test
    void group_stays_blocked_if_the_restarted_members_have_also_lost_their_disks() {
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

    /** Runs the schedule and returns the final state of each node. */
    private static List<Event.FinalState> run(Function<Schedule, SimResult> runs, Schedule schedule) {
        SimResult result = runs.apply(schedule);

        result.orThrow("seed " + schedule.seed());
        List<Event.FinalState> finalState = result.history().all(Event.FinalState.class);
        // If the group had been bootstrapped again, no final member would have been a member from the beginning.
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

    /** Tests which join requests count as proof that no other node has the group's state. */
    @Nested
    class Scripted extends Scenarios {

        private static final List<String> ALL = List.of("a", "b", "c");

        private RemainingCopies copies;
        /** The retained state that the requesting nodes report. */
        private StateCopy retained = StateCopy.NONE;

        @BeforeEach
        void partition_one_member() {
            cluster.startAll("a", "b", "c");
            cluster.cutBoth("a", "b");
            cluster.cutBoth("a", "c");
            cluster.await("a waits", () -> cluster.group("a").state() == Group.State.BLOCKED);
            copies = MemberParts.remainingCopies(HostInternals.member(cluster.group("a")));
        }

        /**
         * A join request may be delayed for a long time. In the meantime, its sender may have joined an unreachable
         * member, and may now be the only node with that member's state.
         */
        @Test
        void join_request_shows_that_a_node_has_no_state_only_if_sent_after_all_others_asked_to_join() {
            ask("b", 1, 0, ALL);
            long old = copies.round();
            ask("c", 1, 0, ALL);
            ask("b", 1, old, ALL);
            ask("c", 1, copies.round(), ALL);
            assertEquals(false, copies.noOtherNodeHasState());

            ask("b", 1, copies.round(), ALL);
            assertEquals(true, copies.noOtherNodeHasState());

            ask("c", 2, copies.round(), ALL);
            assertEquals(false, copies.noOtherNodeHasState());
        }

        @Test
        void node_known_only_from_other_join_requests_is_assumed_to_have_state_until_it_asks_to_join() {
            confirm("b", List.of("a", "c", "d"));
            confirm("c", ALL);
            assertEquals(false, copies.noOtherNodeHasState());

            confirm("d", List.of("d"));
            confirm("b", List.of("a", "c", "d"));
            confirm("c", ALL);
            assertEquals(true, copies.noOtherNodeHasState());
        }

        @Test
        void join_request_from_a_member_that_lost_its_files_does_not_prove_that_no_other_node_has_state() {
            for (List<String> remembered : List.of(List.<String>of(), List.of("b"))) {
                confirm("b", remembered);
                confirm("c", ALL);
                confirm("b", remembered);
                assertEquals(false, copies.noOtherNodeHasState(), "b remembers " + remembered);
                assertEquals(Set.of("b"), copies.withoutFiles());
            }
        }

        /** Such nodes may be members of another group with the same name. */
        @Test
        void join_requests_from_unknown_nodes_do_not_prevent_concluding_that_no_other_node_has_state() {
            for (int i = 0; i < 300; i++) {
                ask("z" + i, 1, 0, List.of("z" + i, "w"));
            }
            confirm("b", ALL);
            confirm("c", ALL);
            confirm("b", ALL);
            assertEquals(true, copies.noOtherNodeHasState());

            confirm("c", List.of("a", "b", "c", "d"));
            assertEquals(false, copies.noOtherNodeHasState());
            assertEquals(Set.of("d"), copies.unheard());
        }

        @Test
        void later_join_request_from_a_stranger_keeps_the_conclusion_that_no_other_node_has_state() {
            confirm("b", ALL);
            confirm("c", ALL);
            confirm("b", ALL);

            ask("z", 1, 0, List.of("z"));

            assertEquals(true, copies.noOtherNodeHasState());
        }

        /** The other node has all of this member's entries, so there is nothing to save. */
        @Test
        void blocked_member_gives_up_its_state_without_a_rescue_file_if_another_node_retains_a_newer_one() {
            Group a = cluster.group("a");
            List<Path> files = cluster.rescueFiles("a");
            StateCopy newer =
                    new StateCopy(StateCopy.Kind.RETAINED, false, a.view().timeline(), 1, 1_000_000);

            cluster.await("a yields", () -> {
                retained = newer;
                ask("b", 1, copies.round(), ALL);
                retained = StateCopy.NONE;
                ask("c", 1, copies.round(), ALL);
                return a.stateDetail().contains("has retained newer state");
            });
            cluster.run(1_000);

            assertEquals(List.of(), files);
        }

        private void confirm(String name, List<String> others) {
            ask(name, 1, 0, others);
            ask(name, 1, copies.round(), others);
        }

        private void ask(String name, int incarnation, long repeated, List<String> others) {
            Member joiner = new Member(0, new MemberId(name, Long.MAX_VALUE / 4 + incarnation), Map.of(), Map.of());
            copies.asked(
                    new JoinRequest(
                            joiner,
                            "",
                            List.of(),
                            List.of(),
                            retained,
                            others,
                            repeated,
                            LogPosition.NONE,
                            FirstLog.NONE),
                    0);
        }
    }
}
