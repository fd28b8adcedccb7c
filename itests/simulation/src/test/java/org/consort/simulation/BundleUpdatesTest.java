package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.stream.LongStream;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in-place updates of a node's modules. */
class BundleUpdatesTest {

    private static final long SEEDS = Seeds.scaled(100);

    @ParameterizedTest
    @EnumSource(Fault.Part.class)
    void member_stays_in_the_view_while_a_module_is_replaced_repeatedly(Fault.Part part) {
        Schedule schedule = Schedule.quiet(5, 3).load(new Schedule.Load(2_500, 5_000, 100, 0.8));
        Schedule.Timed[] faults = new Schedule.Timed[8];
        for (int i = 0; i < faults.length; i++) {
            String who = String.valueOf((char) ('a' + i % 3));
            faults[i] = Schedule.at(100 + 300L * i, new Fault.Replace(who, part, 60));
        }
        SimResult result = RingRuns.whole(schedule.faults(faults));
        result.orThrow("");

        assertEquals(0, result.history().all(Event.Ended.class).size(), "somebody left");
    }

    /**
     * If A took the two closed ports as proof of two crashes, it would continue alone, while B and C, partitioned from
     * A, continued without it. This is the only way to violate the majority policy.
     */
    @Test
    void ports_closed_while_a_transport_bundle_is_replaced_are_not_taken_as_proof_of_a_crash() {
        for (long seed = 1; seed <= Seeds.scaled(10); seed++) {
            RingRuns.whole(Schedule.quiet(seed, 3)
                            .load(new Schedule.Load(2_000, 5_000, 100, 1))
                            .faults(
                                    Schedule.at(300, new Fault.Replace("b", Fault.Part.TRANSPORT, 80)),
                                    Schedule.at(300, new Fault.Replace("c", Fault.Part.TRANSPORT, 80)),
                                    Schedule.at(370, new Fault.Split(Set.of("a"), 1_200))))
                    .orThrow("seed " + seed);
        }
    }

    /**
     * Regression test: a protocol's bundle disappeared after the vote for that protocol, while a model update was in
     * progress.
     */
    @Test
    void group_tolerates_a_protocol_that_is_uninstalled_right_before_its_epoch_starts() {
        RingRuns.REPLACED.pass(1838560412673041L);
    }

    @Test
    void group_of_two_keeps_its_guarantees_if_a_member_leaves_after_a_failed_bundle_replacement() {
        LongStream.of(1841327935320461L, 1841327935320468L, 1841327935320558L).forEach(RingRuns.REPLACED::pass);
    }

    /**
     * C votes for the new epoch and is then partitioned. The old epoch excludes C, but the new epoch cannot, because
     * B's protocol bundle is still missing. Regression test: member A used to stay blocked forever, because C could
     * neither enter the new epoch nor rejoin.
     */
    @Test
    void partitioned_member_rejoins_if_the_old_epoch_excluded_it_but_the_new_epoch_still_lists_it() {
        RingRuns.REPLACED.pass(1841541606759426L);
        for (int cutMillis = 100; cutMillis < 130; cutMillis++) {
            RingRuns.whole(Schedule.quiet(cutMillis, 3)
                            .load(new Schedule.Load(1_000, 20_000, 100, 1))
                            .faults(
                                    Schedule.at(100, new Fault.Replace("b", Fault.Part.PROTOCOL, 2_500)),
                                    Schedule.at(cutMillis, new Fault.Split(Set.of("c"), 700)),
                                    Schedule.at(1_000, new Fault.Crash("b", true, 200))))
                    .orThrow("cut after " + cutMillis + " ms");
        }
    }

    /**
     * C's transport is being updated, so only A and B have the latest entries. Then A crashes. B cannot complete its
     * transport update without C, and rejoins. Regression test: B used to drop its state, and the group continued with
     * C's older state.
     */
    @Test
    void member_that_rejoins_after_a_failed_bundle_replacement_retains_its_state() {
        QuorumRuns.REPLACED.pass(1841578823746808L);
        for (int crashMillis = 700; crashMillis < 800; crashMillis += 20) {
            RingRuns.whole(Schedule.quiet(crashMillis, 3)
                            .load(new Schedule.Load(1_600, 20_000, 100, 1))
                            .faults(
                                    Schedule.at(60, new Fault.Replace("c", Fault.Part.TRANSPORT, 2_500)),
                                    Schedule.at(440, new Fault.Replace("b", Fault.Part.TRANSPORT, 100)),
                                    Schedule.at(crashMillis, new Fault.Crash("a", true, 700))))
                    .orThrow("crash after " + crashMillis + " ms");
        }
    }

    /**
     * Regression test: the other members of the view were dead, and a model update kept the last member from retaining
     * its state when it left. The group was then bootstrapped again.
     */
    @Test
    void last_surviving_member_stays_in_the_group_after_a_failed_bundle_replacement() {
        RingRuns.REPLACED.pass(1841578823746909L);
    }

    /**
     * Regression test: the last member of the ring could not leave during another member's update, and dropped the
     * answers that it collected in the meantime.
     */
    @Test
    void member_whose_leave_is_delayed_by_a_bundle_replacement_still_submits_its_collected_answers() {
        RingRuns.REPLACED.pass(1798402606401616L);
    }

    /**
     * Regression test: the old epoch removed two of four members after it had ended. These members never started the
     * new epoch, which could not be recovered without them.
     */
    @Test
    void members_that_crash_while_a_protocol_bundle_is_replaced_learn_that_the_old_epoch_has_ended() {
        QuorumRuns.REPLACED_DURABLE.pass(1841583019019561L);
    }

    /** Seeds that failed during hours of runs with fresh seeds. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                50001146, 50002262, 50014559, 50015913, 50016696, 50018201, 50027389, 50032867, 50036487, 50036906,
                50037599, 50038630, 60005002, 60008059, 94499
            })
    void quorum_keeps_its_guarantees_while_modules_are_replaced_with_random_seeds_that_once_failed(long seed) {
        QuorumRuns.REPLACED.pass(seed);
    }

    @Test
    void ring_keeps_its_guarantees_while_modules_are_replaced_with_fixed_random_seeds() {
        LongStream.rangeClosed(1, SEEDS).forEach(RingRuns.REPLACED::pass);
    }

    @Test
    void group_keeps_its_guarantees_while_stacks_change_and_modules_are_replaced_with_fixed_random_seeds() {
        LongStream.rangeClosed(1, SEEDS).forEach(QuorumRuns.REPLACED::pass);
    }

    @Test
    @Tag("full")
    void ring_keeps_its_guarantees_during_random_module_updates_with_fresh_seeds() {
        Seeds.fresh("replaced", 20).forEach(RingRuns.REPLACED::pass);
    }
}
