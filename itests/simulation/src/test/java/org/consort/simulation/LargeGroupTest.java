package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.simulation.SilentMemberTest.Failure;
import org.consort.spi.ByteWriter;
import org.consort.spi.Slab;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the protocols on their own, without the host, in groups of up to 64 members. */
@Tag("full")
class LargeGroupTest {

    private static final long NEVER_SUSPECTED_MILLIS = 600_000;

    /** A hop takes 0.1 to 0.3 ms. A ring of 64 needs up to 192 hops until all members have delivered. */
    private static final NetworkConditions LAN = new NetworkConditions(100_000, 300_000, 0, 0, 1 << 20);

    static Stream<Arguments> silentMembers() {
        List<Arguments> all = new ArrayList<>();
        for (String type : List.of("ring", "quorum")) {
            for (int size : new int[] {9, 32, 64}) {
                for (Failure failure : List.of(Failure.PAUSE, Failure.DEAF, Failure.MUTE)) {
                    List<List<Integer>> victims =
                            List.of(List.of(0), List.of(size - 1), List.of(0, 1, 2), List.of(1, 3, 4, 8));
                    all.add(Arguments.of(type, size, failure, victims.get(all.size() % victims.size())));
                }
            }
        }
        return Seeds.sample(all).stream();
    }

    @ParameterizedTest
    @MethodSource("silentMembers")
    void silent_members_delay_delivery_by_at_most_400_ms_and_cause_no_view_change(
            String type, int size, Failure failure, List<Integer> ranks) {
        ProtocolSim sim = started(type, size);
        List<String> victims = ranks.stream().map(RandomSchedules::name).toList();
        List<String> others =
                names(size).filter(name -> !victims.contains(name)).toList();
        victims.stream().flatMap(victim -> failure.of(victim, others, 10_000)).forEach(sim::inject);
        victims.forEach(victim -> sim.submit(victim, Delivery.ATOMIC));

        assertDelivers(sim, others, 400);

        sim.result().orThrow("LargeGroupTest");
        assertEquals(List.of(), sim.history().all(Event.Installed.class));
    }

    @ParameterizedTest
    @CsvSource({"ring, 16", "ring, 64", "quorum, 16", "quorum, 64"})
    void frame_count_of_a_view_change_grows_linearly_with_group_size_even_if_all_members_are_slow(
            String type, int size) {
        ProtocolSim sim = started(type, size);
        long before = frames(sim) - sim.sends().get("a");
        names(size).forEach(name -> sim.inject(new Fault.Slow(name, 8_000, 100_000)));
        sim.inject(new Fault.Crash("a", true, -1));

        assertTrue(
                run(sim, 1_000, () -> sim.history().all(Event.Installed.class).size() == size - 1));

        assertTrue(frames(sim) - before <= 40L * size, frames(sim) - before + " frames");
        sim.result().orThrow("LargeGroupTest");
    }

    /** The youngest member has the only client, and is the last that would start an election. */
    @ParameterizedTest
    @CsvSource({
        "ring, 3, PAUSE",
        "ring, 32, MUTE",
        "quorum, 3, PAUSE",
        "quorum, 3, DEAF",
        "quorum, 5, MUTE",
        "quorum, 64, PARTITION"
    })
    void an_idle_protocol_sends_nothing_and_still_replaces_its_leader_in_400_ms(
            String type, int size, Failure failure) {
        ProtocolSim sim = started(type, size);
        run(sim, 1_000, () -> false);
        long before = frames(sim);
        run(sim, 60_000, () -> false);
        assertEquals(before, frames(sim));

        List<String> others = names(size).skip(1).toList();
        failure.of("a", others, 10_000).forEach(sim::inject);

        assertDelivers(sim, others, 400);
        sim.result().orThrow("LargeGroupTest");
    }

    @Test
    void leader_keeps_probing_a_follower_that_has_not_confirmed_an_entry() {
        ProtocolSim sim = started("quorum", 3);
        sim.inject(new Fault.Pause("c", 10_000));
        assertDelivers(sim, List.of("a", "b"), 400);
        run(sim, 600, () -> false);

        long before = frames(sim);

        assertTrue(run(sim, 200, () -> frames(sim) > before));
    }

    @Test
    void quiescent_leader_that_steps_down_triggers_an_election() {
        ProtocolSim sim = started("quorum", 5);
        run(sim, 1_000, () -> false);
        sim.inject(new Fault.Pause("b", 10_000));

        // A refusal with a later term deposes the leader, and its failed disk prevents it from starting an election.
        View view = sim.view("a").orElseThrow();
        ByteBuffer refusal = new ByteWriter()
                .putByte(3)
                .putLong(view.timeline())
                .putLong(2)
                .putLong(0)
                .buffer();
        sim.call("a", machine -> {
            ((DurableProtocol) machine).diskFails("planted", sim.clock().nowNanos());
            machine.onFrame(
                    view.members().get(1).id(),
                    Slab.copyOf(refusal),
                    0,
                    refusal.limit(),
                    sim.clock().nowNanos());
        });

        assertTrue(run(
                sim, 400, () -> "leader".equals(sim.machine("c").statistics().text("quorum.role", ""))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void follower_that_is_cut_off_from_its_idle_leader_does_not_depose_it(boolean hasClient) {
        ProtocolSim sim = started("quorum", 3);
        run(sim, 1_000, () -> false);
        Failure.PARTITION.of("c", List.of("a"), 10_000).forEach(sim::inject);

        if (hasClient) {
            sim.submit("c", Delivery.ATOMIC);
        } else {
            MemberId leader = sim.view("c").orElseThrow().oldest().id();
            sim.call("c", machine -> machine.suspect(leader, true, sim.clock().nowNanos()));
        }
        run(sim, 2_000, () -> false);

        assertEquals("leader", sim.machine("a").statistics().text("quorum.role", ""));
    }

    @Test
    void a_view_change_does_not_wait_for_a_broken_link_that_the_ring_does_not_use() {
        ProtocolSim sim = started("ring", 16);
        sim.inject(new Fault.Cut("a", "m", 10_000));
        sim.inject(new Fault.Crash("c", true, -1));

        assertDelivers(sim, names(16).filter(name -> !name.matches("[acm]")).toList(), 400);
        sim.result().orThrow("LargeGroupTest");
    }

    @FixedSeeds(6)
    void random_schedules_have_no_violation(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.MANY::pass);
        seeds.forEach(RingRuns.MANY_BYPASS::pass);
        seeds.forEach(QuorumRuns.MANY::pass);
    }

    private static ProtocolSim started(String type, int size) {
        ProtocolFactory factory = type.equals("ring") ? new RingFactory() : new QuorumFactory();
        Schedule idle = new Schedule(
                size, size, View.Policy.MAJORITY, Map.of(), LAN, new Schedule.Load(0, 1_000, 100, 1), List.of());
        ProtocolSim sim =
                new ProtocolSim(new TestedProtocol(factory, left -> false, NEVER_SUSPECTED_MILLIS), idle, Trace.none());
        sim.start();
        run(sim, 200, () -> false);
        return sim;
    }

    private static void assertDelivers(ProtocolSim sim, List<String> members, long millis) {
        SubmissionTag tag = sim.submit(members.get(members.size() - 1), Delivery.ATOMIC);
        long began = sim.clock().nowNanos();
        run(
                sim,
                5 * millis,
                () -> members.size()
                        == sim.history().all(Event.Delivered.class).stream()
                                .filter(each -> each.tag().equals(tag)
                                        && members.contains(each.at().name()))
                                .count());
        long waited = (sim.clock().nowNanos() - began) / VirtualClock.MILLI;
        assertTrue(waited <= millis, "waited for " + waited + " ms");
    }

    private static boolean run(ProtocolSim sim, long millis, BooleanSupplier until) {
        return sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, until);
    }

    private static Stream<String> names(int size) {
        return IntStream.range(0, size).mapToObj(RandomSchedules::name);
    }

    private static long frames(ProtocolSim sim) {
        return sim.sends().values().stream().mapToLong(Long::longValue).sum();
    }
}
