package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.testkit.check.AgreedPredecessorView;
import org.consort.testkit.check.FifoPerSender;
import org.consort.testkit.check.GapFreeness;
import org.consort.testkit.check.Liveness;
import org.consort.testkit.check.NoCreation;
import org.consort.testkit.check.NoDuplicate;
import org.consort.testkit.check.Property;
import org.consort.testkit.check.SameView;
import org.consort.testkit.check.SelfInclusion;
import org.consort.testkit.check.TotalOrder;
import org.consort.testkit.check.Uniformity;
import org.consort.testkit.sequencer.Bug;
import org.consort.testkit.sequencer.SequencerFactory;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that each checked property catches the protocol bug that was planted for it, and reports no violation for
 * correct runs.
 */
@Tag("full")
class PlantedBugTest {

    private static final int MAX_SEEDS = 400;

    @Test
    void total_order_catches_two_items_swapped_at_one_member() {
        catches(new TotalOrder(), Bug.SWAPS);
    }

    @Test
    void gap_freeness_catches_a_skipped_index() {
        catches(new GapFreeness(), Bug.SKIPS_AN_INDEX);
    }

    @Test
    void uniformity_catches_delivery_of_what_only_a_crashed_member_held() {
        catches(new Uniformity(), Bug.DELIVERS_UNSTABLE);
    }

    @Test
    void uniformity_catches_a_view_installed_before_the_messages_of_the_old_view_are_delivered() {
        catches(new Uniformity(), Bug.FORGETS_THE_CUT);
    }

    @Test
    void fifo_catches_blocks_of_one_sender_that_are_reordered() {
        catches(new FifoPerSender(), Bug.OVERTAKES);
    }

    @Test
    void no_duplicate_catches_a_block_delivered_twice() {
        catches(new NoDuplicate(), Bug.DELIVERS_TWICE);
    }

    @Test
    void no_creation_catches_a_block_that_nobody_submitted() {
        catches(new NoCreation(), Bug.INVENTS);
    }

    @Test
    void same_view_catches_a_block_delivered_after_the_view_it_belongs_to() {
        catches(new SameView(), Bug.DELIVERS_LATE);
    }

    @Test
    void self_inclusion_catches_a_member_that_installs_a_view_that_excludes_it() {
        catches(new SelfInclusion(), Bug.STAYS);
    }

    @Test
    void agreed_predecessor_view_catches_a_member_that_numbers_views_wrongly() {
        catches(new AgreedPredecessorView(), Bug.MISCOUNTS_VIEWS);
    }

    @Test
    void agreed_predecessor_view_catches_a_split_brain() {
        catches(new AgreedPredecessorView(), Bug.IGNORES_QUORUMS);
    }

    @Test
    void liveness_catches_blocks_forgotten_in_a_view_change() {
        catches(new Liveness(), Bug.FORGETS_ITS_OWN);
    }

    @Test
    void slab_tracking_catches_a_slab_that_is_never_released() {
        String violation = firstFailure(Bug.LEAKS, Property.all().get(0)).orElseThrow();
        assertTrue(violation.contains("leak"), violation);
    }

    @Test
    void slab_tracking_catches_a_slab_used_after_its_release() {
        String violation =
                firstFailure(Bug.DOES_NOT_RETAIN, Property.all().get(0)).orElseThrow();
        assertTrue(violation.contains("after its last holder released it"), violation);
    }

    @Test
    void protocol_that_requests_wakeups_endlessly_is_reported_as_a_livelock() {
        SimResult result = ProtocolSim.runOnce(new SequencerFactory(Bug.SPINS), Schedule.quiet(1, 1), Trace.none());
        assertTrue(
                result.violation().orElse("").contains("probably a livelock"),
                result.violation().toString());
    }

    @Test
    void a_failure_replays_exactly_from_its_seed() {
        Schedule schedule = failing(Bug.DELIVERS_UNSTABLE);
        SimResult first = ProtocolSim.runOnce(new SequencerFactory(Bug.DELIVERS_UNSTABLE), schedule, Trace.none());
        SimResult second =
                ProtocolSim.run(new SequencerFactory(Bug.DELIVERS_UNSTABLE), RandomSchedules.of(schedule.seed()));
        assertTrue(first.violation().isPresent());
        assertEquals(first.violation(), second.violation());
        assertEquals(first.history().events(), second.history().events());
        assertFalse(second.trace().isEmpty());
    }

    @Test
    void losing_entries_that_only_crashed_members_had_is_not_a_violation() {
        ProtocolSim sim = new ProtocolSim(new SequencerFactory(Bug.NONE), Schedule.quiet(3, 3), Trace.none());
        sim.start();
        until(sim, 100);
        sim.inject(new Fault.Split(Set.of("c"), 2_000));
        until(sim, 900);
        sim.submit("a", Delivery.ATOMIC);
        until(sim, 1_000);
        sim.inject(new Fault.Crash("a", true, -1));
        sim.inject(new Fault.Crash("b", true, -1));
        assertEquals(Optional.empty(), sim.result().violation());
    }

    private static void until(ProtocolSim sim, long millis) {
        sim.until(millis * VirtualClock.MILLI, () -> false);
    }

    private static Schedule failing(Bug bug) {
        for (long seed = 1; seed < MAX_SEEDS; seed++) {
            Schedule schedule = RandomSchedules.of(seed);
            if (ProtocolSim.runOnce(new SequencerFactory(bug), schedule, Trace.none())
                    .violation()
                    .isPresent()) {
                return schedule;
            }
        }
        throw new AssertionError("no seed shows " + bug);
    }

    /**
     * Asserts that the planted bug causes a violation of the given property for at least one of the first
     * {@code MAX_SEEDS} seeds.
     */
    private static void catches(Property property, Bug bug) {
        Optional<String> violation = firstFailure(bug, property);
        assertTrue(violation.isPresent(), property.getClass().getSimpleName() + " does not catch " + bug);
    }

    private static Optional<String> firstFailure(Bug bug, Property property) {
        for (long seed = 1; seed < MAX_SEEDS; seed++) {
            Schedule schedule = RandomSchedules.of(seed);
            SimResult result = ProtocolSim.runOnce(new SequencerFactory(bug), schedule, Trace.none());
            Optional<String> violation = property.violation(result.history());
            if (violation.isPresent()) {
                return violation;
            }
            boolean ofMemory =
                    result.violation().filter(v -> v.contains("slab")).isPresent();
            if (ofMemory && List.of(Bug.LEAKS, Bug.DOES_NOT_RETAIN).contains(bug)) {
                return result.violation();
            }
        }
        return Optional.empty();
    }
}
