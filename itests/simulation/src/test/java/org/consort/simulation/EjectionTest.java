package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.simulation.ControlWorkload.Application;
import org.consort.simulation.ControlWorkload.Flaw;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

/**
 * Members whose state differs from the group's are ejected, and rejoin with the group's state, while the others
 * continue.
 */
class EjectionTest {

    private static final Schedule.Load LOAD = new Schedule.Load(3_000, 20_000, 100, 0.8);

    @Test
    void a_member_whose_result_differs_is_ejected_and_rejoins_with_equal_state() {
        for (String diverging : List.of("a", "c")) {
            pass(new Flaw(diverging, true, false));
        }
    }

    @Test
    void a_member_whose_commit_fails_ejects_itself_and_rejoins_with_equal_state() {
        for (String failing : List.of("a", "c")) {
            pass(new Flaw(failing, false, true));
        }
    }

    private static void pass(Flaw flaw) {
        for (int seed = 1; seed <= Seeds.scaled(6, 2); seed++) {
            String what = flaw + ", seed " + seed;
            ControlWorkload control = new ControlWorkload(flaw);
            ClusterSim.Plan plan = seed % 2 == 0
                    ? new ClusterSim.Plan(
                            new QuorumFactory(),
                            List.of(control),
                            Map.of("quorum.storage", "durable", "storage.log.bytes", "4096"))
                    : new ClusterSim.Plan(new RingFactory(), List.of(control), Map.of());
            SimResult result = ClusterSim.run(plan, Schedule.quiet(seed, 3).load(LOAD));
            result.orThrow(what);
            List<Application> settled = RejoinTest.settled(control, result);

            assertEquals(3, settled.size(), what);
            for (Application one : settled) {
                boolean flawed = one.group.self().name().equals(flaw.member());
                assertEquals(flawed ? 2 : 1, new HashSet<>(one.incarnations).size(), one.group.self() + ", " + what);
                assertTrue(!flawed || one.ledger.adopted > 0 && one.ledger.sinceAdopted > 0, what);
                assertEquals(settled.get(0).lines.texts, one.lines.texts, "lines, " + what);
                assertEquals(settled.get(0).ledger.texts, one.ledger.texts, "ledger, " + what);
                RejoinTest.told(one, seed);
            }
        }
    }
}
