package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.Force;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.spi.Timelines;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an operator can force a simulated group to continue when its protocol can no longer order messages. */
class ForceTest {

    private static final ProtocolStack QUORUM = ProtocolStack.of("quorum");
    private static final ProtocolStack DURABLE = QUORUM.with("storage", "durable");
    private static final ProtocolStack RING = ProtocolStack.of("ring");
    private static final Schedule.Load LOAD = new Schedule.Load(4_000, 20_000, 100, 1);

    private static SimResult run(long seed, int members, Schedule.Timed... faults) {
        SimResult result =
                QuorumRuns.whole(Schedule.quiet(seed, members).load(LOAD).faults(faults));
        result.orThrow("ForceTest, seed " + seed + " of " + members);
        return result;
    }

    private static List<View> forced(SimResult result) {
        return result.history().all(Event.Installed.class).stream()
                .map(Event.Installed::view)
                .filter(view -> Timelines.forces(view.timeline()) > 0)
                .toList();
    }

    /**
     * Asserts that everything that any of these members delivered before the first forced view also precedes that view
     * on the forced timeline.
     */
    private static void keepsAllThatTheReachableHad(SimResult result, Set<String> reachable) {
        Set<SubmissionTag> had = new HashSet<>();
        Map<String, Set<SubmissionTag>> byName = new java.util.HashMap<>();
        for (Event event : result.history().events()) {
            if (event instanceof Event.Delivered d && reachable.contains(d.at().name())) {
                had.add(d.tag());
                byName.computeIfAbsent(d.at().name(), n -> new HashSet<>()).add(d.tag());
            } else if (event instanceof Event.Installed i
                    && Timelines.forces(i.view().timeline()) > 0
                    && i.view().size() == 1) {
                Set<SubmissionTag> kept = byName.getOrDefault(i.at().name(), Set.of());
                Set<SubmissionTag> lost = new HashSet<>(had);
                lost.removeAll(kept);
                assertTrue(lost.isEmpty(), "lost by force: " + lost);
                return;
            }
        }
    }

    /** Returns the name of the first member that joined the forced timeline. */
    private static String firstToFollow(SimResult result) {
        return result.history().all(Event.Began.class).stream()
                .filter(began -> Timelines.forces(began.view().timeline()) > 0)
                .map(began -> began.at().name())
                .findFirst()
                .orElse("nobody");
    }

    @Test
    void forced_group_continues_with_the_remaining_members_and_keeps_all_their_entries() {
        for (long seed = 1; seed <= Seeds.scaled(10, 2); seed++) {
            SimResult result = run(
                    seed,
                    5,
                    at(300, new Fault.Crash("a", false, -1)),
                    at(300 + seed, new Fault.Crash("b", false, -1)),
                    at(302, new Fault.Crash("c", false, -1)),
                    at(
                            2_500,
                            new Fault.Force(
                                    seed % 2 == 0 ? "d" : "e", seed % 3 == 0 ? RING : QUORUM, Force.IF_BLOCKED)));
            assertTrue(!forced(result).isEmpty(), "nothing was forced, seed " + seed);
            keepsAllThatTheReachableHad(result, Set.of("d", "e"));
            assertTrue(Set.of("d", "e").contains(firstToFollow(result)), "the other waits for the dead, seed " + seed);
            List<Event.FinalState> finalState = result.history().all(Event.FinalState.class);
            assertTrue(
                    finalState.stream().allMatch(s -> s.status() == Event.Status.SETTLED),
                    finalState + ", seed " + seed);
        }
    }

    /**
     * Every delivered entry is held by three of the four members. At least one of the two remaining members therefore
     * holds it, even if it has not delivered it yet.
     */
    @Test
    void every_delivered_entry_survives_forcing_a_group_that_has_lost_half_of_its_members() {
        for (long seed = 1; seed <= Seeds.scaled(20, 2); seed++) {
            SimResult result = run(
                    seed,
                    4,
                    at(20, new Fault.ChangeStack("b", seed % 4 == 0 ? RING : QUORUM)),
                    at(250, new Fault.Cut("a", seed % 2 == 0 ? "c" : "d", 100)),
                    at(300 + seed, new Fault.Crash("a", false, -1)),
                    at(300 + seed, new Fault.Crash("b", false, -1)),
                    at(2_500, new Fault.Force(seed % 3 == 0 ? "c" : "d", RING, Force.IF_BLOCKED)));
            assertTrue(!forced(result).isEmpty(), "nothing was forced, seed " + seed);
            keepsAllThatTheReachableHad(result, Set.of("a", "b", "c", "d"));
        }
    }

    @Test
    void group_that_is_not_blocked_is_forced_only_if_the_operator_insists() {
        SimResult kept = run(1, 3, at(500, new Fault.Force("b", RING, Force.IF_BLOCKED)));
        assertEquals(List.of(), forced(kept));
        SimResult insisted = run(1, 3, at(500, new Fault.Force("b", RING, Force.EVEN_IF_ORDERING)));
        assertTrue(!forced(insisted).isEmpty());
    }

    @Test
    void members_that_reconnect_while_the_group_is_being_forced_end_up_on_the_forced_timeline() {
        for (long seed = 1; seed <= Seeds.scaled(10, 2); seed++) {
            // The side with three members continues. The side with two members is blocked, and is forced at about the
            // time when the partition heals.
            SimResult result = run(
                    seed,
                    5,
                    at(300, new Fault.Split(Set.of("d", "e"), 2_000)),
                    at(2_290 + 3 * seed, new Fault.Force("d", QUORUM, Force.IF_BLOCKED)));
            endsOnOneTimeline(result, seed);
        }
    }

    @Test
    void only_one_timeline_remains_after_both_sides_of_a_partition_were_forced() {
        for (long seed = 1; seed <= Seeds.scaled(10, 2); seed++) {
            SimResult result = run(
                    seed,
                    4,
                    at(300, new Fault.Split(Set.of("a", "b"), 2_500)),
                    at(2_000, new Fault.Force("a", RING, Force.IF_BLOCKED)),
                    at(2_000 + seed, new Fault.Force("c", QUORUM, Force.IF_BLOCKED)));
            assertTrue(
                    forced(result).stream().map(View::timeline).distinct().count() >= 2, "two timelines, seed " + seed);
            endsOnOneTimeline(result, seed);
        }
    }

    @Test
    void crash_while_a_group_is_being_forced_leaves_it_either_unchanged_or_on_the_forced_timeline() {
        for (long seed = 1; seed <= Seeds.scaled(20, 2); seed++) {
            List<Schedule.Timed> faults = new ArrayList<>(List.of(
                    at(300, new Fault.Crash("a", false, -1)),
                    at(301, new Fault.Crash("b", false, -1)),
                    at(302, new Fault.Crash("c", false, -1))));
            SeededRandom random = new SeededRandom(seed);
            String who = random.chance(0.5) ? "d" : "e";
            faults.add(at(2_500, new Fault.Force("d", QUORUM, Force.IF_BLOCKED)));
            faults.add(at(2_500, new Fault.CrashAtSend(who, random.between(1, 12), random.chance(0.5), true)));
            faults.add(at(3_500, new Fault.Force("d", QUORUM, Force.IF_BLOCKED)));
            faults.add(at(3_500, new Fault.Force("e", QUORUM, Force.IF_BLOCKED)));
            run(seed, 5, faults.toArray(new Schedule.Timed[0]));
        }
    }

    /** The forced group refuses the returning members until the operator has moved their logs away. */
    @Test
    void members_that_restart_with_their_old_logs_end_up_on_the_forced_timeline() {
        for (long seed = 1; seed <= Seeds.scaled(10, 2); seed++) {
            SimResult result = QuorumRuns.kept(Schedule.quiet(seed, 3)
                    .load(LOAD)
                    .faults(
                            at(300, new Fault.Crash("a", false, 3_500)),
                            at(300 + seed, new Fault.Crash("b", false, seed % 2 == 0 ? 3_500 : 6_000)),
                            at(2_500, new Fault.Force("c", DURABLE, Force.IF_BLOCKED))));
            result.orThrow("ForceTest with logs on disk, seed " + seed);
            assertTrue(!forced(result).isEmpty(), "nothing was forced, seed " + seed);
            endsOnOneTimeline(result, seed);
        }
    }

    /**
     * All three processes were killed. One node restarts with its log, but is in no view. The other nodes either do not
     * return, or one of them has lost its disk.
     */
    @Test
    void node_that_cannot_recover_the_group_alone_can_be_forced_to_continue_from_its_log() {
        for (long seed = 1; seed <= Seeds.scaled(10, 3); seed++) {
            Fault lost = seed % 3 == 0
                    ? new Fault.Kill("b", true, Fault.DiskFate.EMPTIED, 200)
                    : new Fault.Crash("b", false, -1);
            SimResult result = QuorumRuns.kept(Schedule.quiet(seed, 3)
                    .load(LOAD)
                    .faults(
                            at(600, new Fault.Crash("a", false, seed % 2 == 0 ? -1 : 3_500)),
                            at(600, lost),
                            at(600, new Fault.Crash("c", false, 200)),
                            at(2_500, new Fault.Force("c", DURABLE, Force.IF_BLOCKED))));
            result.orThrow("ForceTest with one log left, seed " + seed);
            assertTrue(!forced(result).isEmpty(), "nothing was forced, seed " + seed);
            keepsAllThatTheReachableHad(result, Set.of("c"));
            endsOnOneTimeline(result, seed);
        }
    }

    /**
     * The first member's log begins with a view that contains only that member. Regression test: the entries of members
     * that joined later used to be omitted.
     */
    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void node_forced_to_continue_from_its_log_keeps_the_entries_of_all_members(String last) {
        for (long seed = 1; seed <= Seeds.scaled(10, 2); seed++) {
            List<Schedule.Timed> faults = new ArrayList<>();
            for (String who : List.of("a", "b", "c")) {
                faults.add(at(600, new Fault.Crash(who, false, who.equals(last) ? 200 : -1)));
            }
            faults.add(at(2_500, new Fault.Force(last, DURABLE, Force.IF_BLOCKED)));
            SimResult result =
                    QuorumRuns.kept(Schedule.quiet(seed, 3).load(LOAD).faults(faults.toArray(new Schedule.Timed[0])));
            result.orThrow("ForceTest with the log of " + last + ", seed " + seed);
            View forced = forced(result).get(0);
            long delivered = result.history().all(Event.Delivered.class).stream()
                    .filter(event -> event.at().name().equals(last) && !forced.contains(event.at()))
                    .mapToLong(Event.Delivered::index)
                    .max()
                    .orElseThrow();
            assertTrue(forced.index() > delivered, forced + " after entry " + delivered + ", seed " + seed);
        }
    }

    @Test
    void operator_can_reunite_two_forced_sides_of_a_durable_group_despite_crashes() {
        for (long seed = 1; seed <= Seeds.scaled(60); seed++) {
            SeededRandom random = new SeededRandom(seed);
            List<Schedule.Timed> faults = new ArrayList<>(List.of(
                    at(300, new Fault.Split(Set.of("a", "b"), 2_500)),
                    at(2_000, new Fault.Force("a", DURABLE, Force.IF_BLOCKED)),
                    at(2_000 + seed % 10, new Fault.Force("c", DURABLE, Force.IF_BLOCKED))));
            for (String who : List.of("a", "b", "c")) {
                faults.add(at(
                        random.between(2_800, 3_600),
                        new Fault.Crash(who, random.chance(0.5), random.between(200, 1_500))));
            }
            SimResult result =
                    QuorumRuns.kept(Schedule.quiet(seed, 4).load(LOAD).faults(faults.toArray(new Schedule.Timed[0])));
            result.orThrow("ForceTest with logs on disk on two sides, seed " + seed);
            List<Event.FinalState> finalState = result.history().all(Event.FinalState.class);
            assertTrue(
                    finalState.stream().allMatch(s -> s.status() == Event.Status.SETTLED),
                    finalState + ", seed " + seed);
        }
    }

    @Test
    void forced_groups_keep_their_guarantees_under_all_kinds_of_faults_with_fixed_random_seeds() {
        for (long seed = 1; seed <= Seeds.scaled(60); seed++) {
            QuorumRuns.FORCED.pass(seed);
        }
    }

    @Test
    void forced_durable_groups_keep_their_guarantees_under_all_kinds_of_faults_with_random_seeds() {
        for (long seed = 1; seed <= Seeds.scaled(60); seed++) {
            QuorumRuns.FORCED_DURABLE.pass(seed);
        }
        Seeds.fresh("quorum FORCED_DURABLE", 20).forEach(QuorumRuns.FORCED_DURABLE::pass);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                2971,
                4014,
                4142,
                509_654,
                701_094,
                1_841_016_462_035_981L,
                1_841_016_462_038_859L,
                1_841_071_479_702_531L,
                1_797_921_477_002_292L
            })
    void forced_durable_groups_keep_their_guarantees_with_random_seeds_that_once_failed(long seed) {
        QuorumRuns.FORCED_DURABLE.pass(seed);
    }

    /**
     * Regression test: a member was forced while its log held an undecided view, and installed that view on the old
     * timeline. It was killed before the new timeline was on disk. The old timeline then gave the same number to
     * another view.
     */
    @Test
    void view_that_is_still_undecided_when_a_group_is_forced_is_installed_on_the_new_timeline() {
        SimResult result = QuorumRuns.kept(Schedule.quiet(1, 3)
                .load(LOAD)
                .faults(
                        at(300, new Fault.DiskHangs("b", 1_000)),
                        at(300, new Fault.Crash("c", true, -1)),
                        at(800, new Fault.Crash("b", false, -1)),
                        at(2_000, new Fault.Force("a", DURABLE, Force.IF_BLOCKED))));
        result.orThrow("ForceTest with an undecided view");
        assertEquals(2, forced(result).get(0).size(), "the forced timeline does not begin with the undecided view");
    }

    private static void endsOnOneTimeline(SimResult result, long seed) {
        Map<String, View> last = new java.util.TreeMap<>();
        result.history().all(Event.Began.class).forEach(e -> last.put(e.at().name(), e.view()));
        for (Event event : result.history().events()) {
            if (event instanceof Event.Began began) {
                last.put(began.at().name(), began.view());
            } else if (event instanceof Event.Installed installed) {
                last.put(installed.at().name(), installed.view());
            }
        }
        assertEquals(1, last.values().stream().map(View::timeline).distinct().count(), last + ", seed " + seed);
        boolean wasForced = !forced(result).isEmpty();
        assertTrue(
                !wasForced || last.values().stream().allMatch(v -> Timelines.forces(v.timeline()) > 0),
                last + ", seed " + seed);
    }
}
