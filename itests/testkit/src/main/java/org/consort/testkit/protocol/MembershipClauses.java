package org.consort.testkit.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

/** Tests the protocol's guarantees for joins, leaves, crashes and partitions, with one example for each guarantee. */
abstract class MembershipClauses extends MachineClauses {

    private static final long FOREVER = 1_000_000;

    @Test
    protected void joiner_gets_the_next_ordinal_and_is_last_in_the_view() {
        SimResult result = pass(Schedule.quiet(1, 3).faults(at(100, new Fault.Join("d"))));
        View view = lastView(result, "a").orElseThrow();
        assertEquals(4, view.size());
        assertEquals("d", view.members().get(3).name());
        assertEquals(3, view.members().get(3).ordinal());
        assertEquals(4, view.nextOrdinal());
        assertEquals(2, view.number());
    }

    /**
     * Ending a view that was installed long ago must not count as a stall, because monitoring would report every stall.
     */
    @Test
    protected void join_to_an_idle_group_is_not_reported_as_a_stall() {
        ProtocolSim sim = started(silent(1, 3));
        run(sim, 5_000);
        sim.inject(new Fault.Join("d"));
        expectViewWithin(sim, 1_000, "a", 4);
        for (String member : List.of("a", "b", "c", "d")) {
            assertEquals(List.of(), sim.stalls(member), member);
        }
        pass(sim);
    }

    @Test
    protected void leaving_member_is_notified_and_its_pending_blocks_are_delivered_first() {
        for (String leaver : List.of("a", "b", "c")) {
            ProtocolSim sim = started(silent(2, 3));
            run(sim, 50);
            sim.submit(leaver, Delivery.ATOMIC);
            sim.inject(new Fault.Leave(leaver));
            SimResult result = pass(sim);
            assertTrue(result.history().all(Event.Ended.class).stream()
                    .anyMatch(e -> e.at().name().equals(leaver) && e.how() == Event.How.LEFT));
            String other = leaver.equals("b") ? "c" : "b";
            assertEquals(1, deliveriesAt(result, other).size());
            assertFalse(lastView(result, other).orElseThrow().member(leaver).isPresent());
        }
    }

    /**
     * The leaver's last message may be lost when its links close. Without that message, the remaining member cannot
     * distinguish a leave from a partition.
     */
    @Test
    protected void remaining_member_continues_alone_when_one_of_two_members_leaves() {
        for (String leaver : List.of("a", "b")) {
            for (int seed = 40; seed < (isRealTime() ? 42 : 50); seed++) {
                SimResult result = pass(Schedule.quiet(seed, 2).faults(at(100, new Fault.Leave(leaver))));
                String other = leaver.equals("b") ? "a" : "b";
                assertEquals(1, lastView(result, other).orElseThrow().size());
            }
        }
    }

    @Test
    protected void group_continues_when_any_one_member_crashes() {
        for (String victim : List.of("a", "b", "c", "d")) {
            for (boolean evident : new boolean[] {true, false}) {
                SimResult result = pass(Schedule.quiet(3, 4).faults(at(150, new Fault.Crash(victim, evident, -1))));
                String other = victim.equals("b") ? "c" : "b";
                assertEquals(3, lastView(result, other).orElseThrow().size());
            }
        }
    }

    @Test
    protected void member_with_crash_evidence_is_excluded_without_waiting_for_a_timeout() {
        skipInRealTime("time limits depend on the machine");
        ProtocolSim sim = started(Schedule.quiet(4, 3));
        run(sim, 100);
        sim.inject(new Fault.Crash("a", true, -1));
        run(sim, 80);
        assertEquals(2, sim.view("b").orElseThrow().size());
        pass(sim);
    }

    @Test
    protected void group_keeps_serving_through_successive_crashes_down_to_its_minimum_size() {
        for (List<String> order : List.of(List.of("a", "b", "c", "d"), List.of("e", "d", "c", "b"))) {
            ProtocolSim sim = started(Schedule.quiet(5, 5).load(new Schedule.Load(3_000, 20_000, 100, 1)));
            String survivor = order.contains("e") ? "a" : "e";
            run(sim, 600);
            for (int left = 4; left >= fewestSurvivors(); left--) {
                sim.inject(new Fault.Crash(order.get(4 - left), true, -1));
                expectViewWithin(sim, 600, survivor, left);
            }
            sim.submit(survivor, Delivery.ATOMIC);
            pass(sim);
        }
    }

    /**
     * Returns the smallest size to which the group can shrink when its members crash one after another. Return 2 for a
     * protocol that always needs a majority.
     */
    protected int fewestSurvivors() {
        return 1;
    }

    @Test
    protected void blocks_that_only_a_minority_holds_are_not_delivered() {
        ProtocolSim sim = started(Schedule.quiet(14, 3).load(new Schedule.Load(FOREVER, 10_000, 100, 1)));
        expectWithin(sim, 200, "deliveries", () -> deliveries(sim, "a") > 10);
        String leader = sim.machine("a")
                .leader(sim.view("a").orElseThrow())
                .map(MemberId::name)
                .orElse("a");
        sim.inject(new Fault.Split(Set.of(leader), FOREVER));
        expectViewWithin(sim, 1_500, leader.equals("b") ? "c" : "b", 2);
        pass(sim);
    }

    @Test
    protected void blocks_resent_over_a_new_link_are_delivered_only_once() {
        ProtocolSim sim = started(Schedule.quiet(15, 3).load(new Schedule.Load(FOREVER, 5_000, 100, 1)));
        expectWithin(sim, 200, "deliveries", () -> deliveries(sim, "a") > 10);
        for (int i = 0; i < 12; i++) {
            String from = RandomSchedules.name(i % 3);
            String to = RandomSchedules.name((i + 1) % 3);
            sim.inject(new Fault.Break(from, to));
            sim.inject(new Fault.Break(to, from));
            run(sim, 100);
        }
        pass(sim);
    }

    @Test
    protected void minority_side_of_a_partition_reports_a_stall_and_delivers_nothing() {
        ProtocolSim sim = started(Schedule.quiet(6, 5).load(new Schedule.Load(4_000, 20_000, 100, 1)));
        run(sim, 200);
        sim.inject(new Fault.Split(Set.of("a", "b"), FOREVER));
        expectViewWithin(sim, 1_500, "c", 3);
        long before = deliveries(sim, "a");
        run(sim, 1_000);
        assertEquals(before, deliveries(sim, "a"), "deliveries in the minority");
        assertEquals(3, sim.view("c").orElseThrow().size());
        assertFalse(sim.stalled("a").isEmpty(), "member a reports why it cannot continue");
        pass(sim);
    }

    /**
     * Each side keeps suspecting the other side for a while after the network heals. That must not produce a small view
     * in which only a few members hold the state.
     */
    @Test
    protected void healing_partition_does_not_shrink_the_view_to_a_minority() {
        for (int seed = 1; seed <= (isRealTime() ? 1 : Seeds.scaled(10)); seed++) {
            pass(Schedule.quiet(seed, 4)
                    .load(new Schedule.Load(9_000, 20_000, 100, 1))
                    .faults(at(200, new Fault.Split(Set.of("a", "b"), 5_000))));
            pass(Schedule.quiet(seed, 3)
                    .load(new Schedule.Load(9_000, 20_000, 100, 1))
                    .faults(
                            at(200, new Fault.Split(Set.of("a"), 3_000)),
                            at(200, new Fault.Split(Set.of("b"), 3_000))));
        }
    }

    @Test
    protected void paused_member_is_excluded_and_rejoins() {
        SimResult result = pass(Schedule.quiet(7, 3)
                .load(new Schedule.Load(2_500, 20_000, 100, 1))
                .faults(at(200, new Fault.Pause("a", 1_500))));
        assertEquals(3, lastView(result, "b").orElseThrow().size());
    }

    @Test
    protected void false_suspicion_violates_no_property() {
        for (String who : List.of("a", "b", "c")) {
            for (String whom : List.of("a", "b", "c")) {
                if (!who.equals(whom)) {
                    pass(Schedule.quiet(8, 3).faults(at(150, new Fault.FalseSuspicion(who, whom, 100))));
                }
            }
        }
    }

    @Test
    protected void partial_connectivity_ends_in_a_stable_view() {
        for (List<String> pair : List.of(List.of("a", "c"), List.of("a", "b"), List.of("b", "c"))) {
            ProtocolSim sim = started(Schedule.quiet(9, 3).load(new Schedule.Load(8_000, 50_000, 50, 1)));
            run(sim, 200);
            sim.inject(new Fault.Cut(pair.get(0), pair.get(1), FOREVER));
            sim.inject(new Fault.Cut(pair.get(1), pair.get(0), FOREVER));
            run(sim, 5_000);
            List<Optional<View>> views = List.of(sim.view("a"), sim.view("b"), sim.view("c"));
            List<Long> before = List.of(deliveries(sim, "a"), deliveries(sim, "b"), deliveries(sim, "c"));
            run(sim, 3_000);
            List<Long> after = List.of(deliveries(sim, "a"), deliveries(sim, "b"), deliveries(sim, "c"));
            long served = IntStream.range(0, 3)
                    .filter(i -> after.get(i) > before.get(i))
                    .count();
            assertTrue(served >= 2, "two members are active although " + pair + " cannot hear each other: " + views);
            assertEquals(views, List.of(sim.view("a"), sim.view("b"), sim.view("c")), "the view is stable");
            pass(sim);
        }
    }

    /**
     * Three of five members form a view, and then two of those three die. The two excluded members are now a majority
     * of the live members. They still must not continue without the third live member, which may be the only survivor
     * of the later view.
     */
    @Test
    protected void majority_of_live_members_must_not_continue_if_another_live_member_may_be_in_a_later_view() {
        skipInRealTime("its faults must follow each other at exact times");
        ProtocolSim sim = started(Schedule.quiet(13, 5).load(new Schedule.Load(4_000, 20_000, 100, 1)));
        run(sim, 200);
        sim.inject(new Fault.Split(Set.of("d", "e"), 1_000));
        expectViewWithin(sim, 900, "c", 3);
        for (String other : List.of("d", "e")) {
            sim.inject(new Fault.Cut("c", other, 2_000));
            sim.inject(new Fault.Cut(other, "c", 2_000));
        }
        sim.inject(new Fault.Crash("a", true, -1));
        sim.inject(new Fault.Crash("b", true, -1));
        run(sim, 2_500);
        pass(sim);
    }

    @Test
    protected void static_policy_continues_only_with_a_majority_of_the_configured_members() {
        if (!policies().contains(View.Policy.STATIC)) {
            refuses(View.Policy.STATIC);
            return;
        }
        ProtocolSim sim = started(Schedule.quiet(10, 3).policy(View.Policy.STATIC));
        run(sim, 100);
        sim.inject(new Fault.Crash("b", true, -1));
        expectViewWithin(sim, 600, "a", 2);
        sim.inject(new Fault.Crash("c", true, -1));
        run(sim, 1_000);
        assertEquals(2, sim.view("a").orElseThrow().size(), "one of three forms no view");
        assertFalse(sim.stalled("a").isEmpty());
        pass(sim);
    }

    @Test
    protected void last_survivor_policy_lets_both_sides_of_a_partition_continue_on_separate_timelines() {
        if (!policies().contains(View.Policy.LAST_SURVIVOR)) {
            refuses(View.Policy.LAST_SURVIVOR);
            return;
        }
        ProtocolSim sim = started(new Schedule(
                11,
                4,
                View.Policy.LAST_SURVIVOR,
                java.util.Map.of(),
                org.consort.testkit.sim.NetworkConditions.fair(),
                new Schedule.Load(2_000, 20_000, 100, 1),
                List.of(at(150, new Fault.Split(Set.of("a"), 1_200)))));
        run(sim, 1_200);
        assertEquals(1, sim.view("a").orElseThrow().size());
        assertEquals(3, sim.view("b").orElseThrow().size());
        assertTrue(sim.view("a").orElseThrow().timeline()
                != sim.view("b").orElseThrow().timeline());
        pass(sim);
    }

    @Test
    protected void false_crash_evidence_splits_the_group_only_if_the_protocol_declares_that_it_can() {
        ProtocolSim sim =
                started(Schedule.quiet(12, falseEvidenceGroupSize()).load(new Schedule.Load(3_000, 20_000, 100, 1)));
        run(sim, 200);
        sim.inject(new Fault.Split(Set.of("a"), 2_500));
        falseEvidence().forEach(sim::inject);
        run(sim, 2_500);
        Optional<String> violation = sim.result().violation();
        assertEquals(
                isSplitByFalseEvidence(),
                violation.isPresent(),
                () -> "a checker reports that the group split into two timelines: " + violation);
    }

    /**
     * Returns true if false crash evidence can make both sides of a partition continue under this protocol. That cannot
     * happen if the protocol only discounts dead members with which it was in contact until they died.
     */
    protected boolean isSplitByFalseEvidence() {
        return false;
    }

    /** Returns the size of the group in the test with false crash evidence. */
    protected int falseEvidenceGroupSize() {
        return 3;
    }

    /**
     * Returns the false crash evidence that could split a group into two timelines. The group has
     * {@code falseEvidenceGroupSize} members, and its oldest member is cut off.
     */
    protected List<Fault.FalseEvidence> falseEvidence() {
        return List.of(new Fault.FalseEvidence("a", "b"), new Fault.FalseEvidence("a", "c"));
    }

    private void refuses(View.Policy policy) {
        View fine = LoneMachine.view(3);
        View view = new View(
                fine.timeline(), fine.number(), fine.index(), policy, List.of(), fine.nextOrdinal(), fine.members());
        String why = "";
        try {
            factory().validate(new Settings("protocol", Map.of()), view);
        } catch (IllegalArgumentException e) {
            why = String.valueOf(e.getMessage());
        }
        String word = policy.name().toLowerCase(Locale.ROOT).replace('_', '-');
        assertTrue(why.contains(word), "validate says why " + word + " is refused: " + why);
    }

    private static long deliveries(ProtocolSim sim, String name) {
        return sim.history().all(Event.Delivered.class).stream()
                .filter(d -> d.at().name().equals(name))
                .count();
    }
}
