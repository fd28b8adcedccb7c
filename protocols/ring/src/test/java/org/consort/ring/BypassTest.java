package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;
import org.consort.testkit.sim.ByContact;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a ring bypasses unresponsive members. In these tests a member is suspected only after 30 s, so any progress
 * before that is due to bypassing.
 */
class BypassTest {

    private static final TestedProtocol RING = new TestedProtocol(new RingFactory(), new ByContact(), 100_000);
    private static final Schedule.Load NO_LOAD = new Schedule.Load(0, 1_000, 100, 1);
    private static final long BYPASS_MILLIS = 250;

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void a_paused_member_is_bypassed_and_returns_without_a_view_change(String paused) {
        ProtocolSim sim = started(idle(3));
        String other = paused.equals("a") ? "c" : "a";
        SubmissionTag itsOwn = sim.submit(paused, Delivery.ATOMIC);
        sim.inject(new Fault.Pause(paused, 1_000));

        SubmissionTag missed = sim.submit(other, Delivery.ATOMIC);

        assertTrue(delivers(sim, other, missed, BYPASS_MILLIS));
        assertEquals(1, statistic(sim, other, "ring.bypassed"));
        assertTrue(delivers(sim, paused, missed, 1_000));
        assertTrue(delivers(sim, other, itsOwn, BYPASS_MILLIS));
        run(sim, BYPASS_MILLIS);
        assertEquals(0, statistic(sim, other, "ring.bypassed"));
        assertEquals(List.of(), sim.history().all(Event.Installed.class));
        passes(sim);
    }

    /** TCP sends as much without acknowledgements as each link's window allows, so the links fall silent in turn. */
    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void deaf_member_is_bypassed_while_only_one_other_member_hears_it(String cutOff) {
        ProtocolSim sim = started(idle(3));
        sim.inject(new Fault.Cut("b", "a", 2_000));
        sim.inject(new Fault.Cut("c", "a", 2_000));
        sim.inject(new Fault.Cut("a", cutOff, 2_000));
        sim.submit("a", Delivery.ATOMIC);

        assertTrue(delivers(sim, "b", sim.submit("b", Delivery.ATOMIC), BYPASS_MILLIS));
        run(sim, 3_000);
        assertEquals(0, statistic(sim, "b", "ring.bypassed"));
        passes(sim);
    }

    @Test
    void an_idle_ring_sends_nothing_and_bypasses_nobody() {
        ProtocolSim sim = started(idle(3));
        sim.submit("b", Delivery.ATOMIC);
        run(sim, 200);
        Map<String, Long> sends = sim.sends();

        sim.inject(new Fault.Pause("c", 1_000));
        run(sim, 2_000);

        assertEquals(sends, sim.sends());
    }

    @Test
    void idle_ring_sends_no_frames_once_a_bypassed_member_has_returned() {
        ProtocolSim sim = bypassing("c", idle(3), 500);
        run(sim, 1_000);
        Map<String, Long> sends = sim.sends();

        run(sim, 1_000);

        assertEquals(sends, sim.sends());
    }

    @Test
    void ring_that_needs_a_bypassed_member_for_its_majority_delivers_again_when_that_member_returns() {
        ProtocolSim sim = bypassing("e", idle(5), 1_000);
        SubmissionTag missed = sim.submit("a", Delivery.ATOMIC);
        assertTrue(delivers(sim, "a", missed, 100));

        sim.inject(new Fault.Pause("a", 5_000));
        sim.inject(new Fault.Pause("b", 5_000));
        SubmissionTag later = sim.submit("c", Delivery.ATOMIC);

        assertFalse(delivers(sim, "c", later, 500), "c and d are not a majority");
        assertTrue(delivers(sim, "e", later, 1_000));
        passes(sim);
    }

    @Test
    void a_bypassed_member_does_not_continue_alone() {
        ProtocolSim sim = bypassing("c", idle(3), 500);
        // Member c has learned of the ring that bypasses it, but the cut link keeps c from returning to the ring.
        sim.inject(new Fault.Cut("a", "c", 2_000));
        run(sim, 1_000);
        sim.inject(new Fault.Cut("b", "c", 1_000));
        assertTrue(delivers(sim, "a", sim.submit("a", Delivery.ATOMIC), 100));

        sim.inject(new Fault.Crash("a", true, -1));
        sim.inject(new Fault.Crash("b", true, -1));
        run(sim, 3_000);

        assertEquals(3, sim.view("c").orElseThrow().size());
        assertTrue(sim.stalled("c").contains("may have formed another view"), sim.stalled("c"));
        passes(sim);
    }

    @Test
    void member_that_has_returned_from_being_bypassed_can_continue_alone() {
        ProtocolSim sim = bypassing("c", idle(3), 500);
        run(sim, 1_000);

        sim.inject(new Fault.Crash("a", true, -1));
        sim.inject(new Fault.Crash("b", true, -1));

        assertTrue(delivers(sim, "c", sim.submit("c", Delivery.ATOMIC), 1_000));
        passes(sim);
    }

    @Test
    void bypassed_member_whose_backlog_exceeds_the_limit_is_excluded() {
        Schedule busy =
                idle(3).settings(Map.of("backlog.bytes", "100000")).load(new Schedule.Load(4_000, 10_000, 2_000, 1));
        ProtocolSim sim = bypassing("c", busy, 10_000);

        run(sim, 100);
        assertEquals(3, sim.view("a").orElseThrow().size());
        assertTrue(statistic(sim, "a", "ring.backlog.bytes") > 0);
        run(sim, 1_000);

        assertEquals(2, sim.view("a").orElseThrow().size());
        assertEquals(0, statistic(sim, "a", "ring.backlog.bytes"));
        passes(sim);
    }

    /**
     * Such a member is never suspected and never falls far behind. If it stayed bypassed, its own clients, and all
     * joins and leaves, would wait forever.
     */
    @ParameterizedTest
    @ValueSource(longs = {100, 200})
    void a_member_that_is_always_late_does_not_stay_bypassed(long lateMillis) {
        ProtocolSim sim = bypassing("c", idle(3), 300);

        for (long millis = 0; millis < 20_000 && sim.view("a").orElseThrow().number() == 1; millis += lateMillis + 20) {
            sim.inject(new Fault.Pause("c", lateMillis));
            run(sim, lateMillis + 20);
        }

        assertEquals(0, statistic(sim, "a", "ring.bypassed"));
        passes(sim);
    }

    @Test
    void a_joiner_that_never_enters_the_view_is_excluded_although_it_is_bypassed() {
        ProtocolSim sim = started(idle(3));
        sim.inject(new Fault.Join("d"));
        while (sim.view("a").orElseThrow().size() == 3) {
            sim.clock().runUntil(sim.clock().nowNanos() + VirtualClock.MILLI / 20);
        }
        sim.inject(new Fault.Pause("d", 20_000));
        assertTrue(delivers(sim, "a", sim.submit("a", Delivery.ATOMIC), BYPASS_MILLIS));
        assertTrue(sim.view("d").isEmpty());

        run(sim, 3_500);

        assertEquals(3, sim.view("a").orElseThrow().size());
        passes(sim);
    }

    @Test
    void bypassed_member_that_was_active_before_stays_in_the_view_until_it_is_suspected() {
        ProtocolSim sim = started(idle(5));
        assertTrue(delivers(sim, "a", sim.submit("a", Delivery.ATOMIC), 100));
        sim.inject(new Fault.Pause("c", 10_000));
        sim.submit("a", Delivery.ATOMIC);

        run(sim, 11_000);

        assertEquals(List.of(), sim.history().all(Event.Installed.class));
        passes(sim);
    }

    @Test
    void forged_catch_up_requests_cannot_make_an_unstable_block_stable() {
        ProtocolSim sim = bypassing("c", idle(3), 1_000);
        sim.inject(new Fault.Pause("b", 500));
        SubmissionTag unstable = sim.submit("a", Delivery.ATOMIC);
        run(sim, 20);

        for (long first : new long[] {Long.MIN_VALUE, 0, 1}) {
            sim.forge("c", "a", catchUp(sim, first));
            sim.forge("c", "a", catchUp(sim, first, 1_000));
        }

        assertFalse(delivers(sim, "a", unstable, 100));
        passes(sim);
    }

    static Stream<Schedule> withoutBypass() {
        return Stream.of(
                idle(2),
                idle(3).policy(View.Policy.LAST_SURVIVOR),
                idle(3).settings(Map.of("resilience", "2")),
                idle(3).settings(Map.of("backlog.bytes", "0")));
    }

    @ParameterizedTest
    @MethodSource("withoutBypass")
    void ring_waits_for_a_silent_member_if_bypassing_is_off_or_would_leave_too_few_copies(Schedule schedule) {
        ProtocolSim sim = started(schedule);
        sim.inject(new Fault.Pause("b", 1_000));

        assertFalse(delivers(sim, "a", sim.submit("a", Delivery.ATOMIC), 900));
        passes(sim);
    }

    private static Schedule idle(int members) {
        return Schedule.quiet(1, members).load(NO_LOAD);
    }

    private static ProtocolSim started(Schedule schedule) {
        ProtocolSim sim = new ProtocolSim(RING, schedule, Trace.last(60));
        sim.start();
        run(sim, 100);
        return sim;
    }

    private static ProtocolSim bypassing(String paused, Schedule schedule, long pauseMillis) {
        ProtocolSim sim = started(schedule);
        sim.inject(new Fault.Pause(paused, pauseMillis));
        assertTrue(delivers(sim, "a", sim.submit("a", Delivery.ATOMIC), BYPASS_MILLIS));
        return sim;
    }

    /**
     * Returns a forged CATCH_UP frame with the given fields, addressed to the view's second ring (the ring that is
     * formed by the first bypass).
     */
    private static ByteBuffer catchUp(ProtocolSim sim, long... fields) {
        Frame frame = RingId.firstOf(sim.view("a").orElseThrow()).next().begin(new Frame(), MessageKind.CATCH_UP);
        Arrays.stream(fields).forEach(frame::putLong);
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return ByteBuffer.wrap(bytes.array());
    }

    private static void run(ProtocolSim sim, long millis) {
        sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, () -> false);
    }

    private static boolean delivers(ProtocolSim sim, String name, SubmissionTag tag, long withinMillis) {
        return sim.until(
                sim.clock().nowNanos() + withinMillis * VirtualClock.MILLI,
                () -> sim.history().all(Event.Delivered.class).stream()
                        .anyMatch(each ->
                                each.at().name().equals(name) && each.tag().equals(tag)));
    }

    private static long statistic(ProtocolSim sim, String name, String key) {
        return sim.machine(name).statistics().number(key, 0);
    }

    private static void passes(ProtocolSim sim) {
        sim.result().orThrow("BypassTest");
    }
}
