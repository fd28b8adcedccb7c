package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.consort.Delivery;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests faults under which unmodified Ratis would stall, or the adapter could lose an entry. */
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
class RatisFaultsTest {

    private static final long FOREVER = 1_000_000;

    private final RatisFactory factory = new RatisFactory();
    private Map<String, String> settings = Map.of();

    @AfterEach
    void deleteFiles() throws InterruptedException {
        factory.awaitShutdown();
    }

    @Test
    void a_member_with_an_empty_log_helps_to_elect_a_leader() {
        ProtocolSim sim = start(3, 0, 600_000);
        sim.inject(new Fault.Split(Set.of("c"), FOREVER));
        sim.submit("a", Delivery.ATOMIC);
        await(sim, () -> deliveries(sim, "a") == 1 && deliveries(sim, "b") == 1);

        sim.inject(new Fault.Crash(leader(sim), true, -1));

        sim.result().orThrow("");
        assertEquals(1, deliveries(sim, "c"));
    }

    @Test
    void a_busy_leader_removes_a_joiner_that_dies_before_it_becomes_a_voter() {
        ProtocolSim sim = start(3, FOREVER, 400);
        await(sim, () -> deliveries(sim, "a") > 0);
        sim.tap((from, to, frame) -> {
            if (to.name().equals("d")) {
                sim.clock().after(0, () -> sim.inject(new Fault.Crash("d", true, -1)));
            }
        });

        sim.inject(new Fault.Join("d"));

        await(sim, () -> sim.view("a").orElseThrow().number() == 3);
        sim.result().orThrow("");
    }

    @Test
    void entries_salvaged_from_a_follower_include_one_that_only_the_leader_has_delivered() {
        // Use a long timeout, so that the follower's only reply does not arrive too late.
        settings = Map.of("election.timeout.ms", "1500");
        ProtocolSim sim = start(2, 0, 600_000);
        sim.submit("a", Delivery.ATOMIC);
        sim.submit("b", Delivery.ATOMIC);
        await(sim, () -> deliveries(sim, "a") == 2 && deliveries(sim, "b") == 2);
        String leader = leader(sim);
        String follower = leader.equals("a") ? "b" : "a";
        sim.tap((from, to, frame) -> {
            if (from.name().equals(follower)
                    && !sim.machine(follower).salvage().entries().isEmpty()) {
                sim.inject(new Fault.Cut(leader, follower, FOREVER));
            }
        });

        sim.submit(leader, Delivery.ATOMIC);

        await(sim, () -> deliveries(sim, leader) == 3);
        assertEquals(2, deliveries(sim, follower));
        assertEquals(1, sim.machine(follower).salvage().entries().size());
        sim.tap((from, to, frame) -> {});
        sim.result().orThrow("");
    }

    private ProtocolSim start(int members, long loadMillis, long suspicionMillis) {
        Schedule schedule =
                Schedule.quiet(1, members).settings(settings).load(new Schedule.Load(loadMillis, 30_000, 100, 1));
        ProtocolSim sim =
                new ProtocolSim(new TestedProtocol(factory, left -> false, suspicionMillis), schedule, Trace.last(80));
        sim.start();
        sim.clock().runUntil(0);
        return sim;
    }

    private static void await(ProtocolSim sim, BooleanSupplier condition) {
        assertTrue(
                sim.until(sim.clock().nowNanos() + 30_000 * VirtualClock.MILLI, condition),
                () -> String.join("\n", sim.result().trace()));
    }

    private static String leader(ProtocolSim sim) {
        await(sim, () -> sim.machine("a").leader(sim.view("a").orElseThrow()).isPresent());
        return sim.machine("a")
                .leader(sim.view("a").orElseThrow())
                .orElseThrow()
                .name();
    }

    private static long deliveries(ProtocolSim sim, String name) {
        return sim.history().all(Event.Delivered.class).stream()
                .filter(each -> each.at().name().equals(name))
                .count();
    }
}
