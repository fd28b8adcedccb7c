package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.control.Decision;
import org.consort.ring.RingFactory;
import org.consort.simulation.ControlWorkload.Application;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

/**
 * Members that are believed dead while they are alive rejoin under load, and what was registered once keeps executing.
 */
class RejoinTest {

    private static final Schedule.Load LOAD = new Schedule.Load(3_000, 20_000, 100, 0.8);

    @Test
    void registered_types_keep_executing_at_members_that_rejoin_under_load() {
        Seeds.fixed(20).forEach(RejoinTest::pass);
    }

    private static void pass(long seed) {
        Schedule schedule = Schedule.quiet(seed, 3)
                .load(LOAD)
                .faults(
                        Schedule.at(300 + seed, new Fault.Pause("b", 900)),
                        Schedule.at(1_700 - seed, new Fault.Pause("c", 900)),
                        Schedule.at(1_900 + seed, new Fault.Join("d")),
                        Schedule.at(2_400, new Fault.FalseSuspicion("a", "b", 700)));
        ControlWorkload control = new ControlWorkload();
        SimResult result = ClusterSim.run(new ClusterSim.Plan(new RingFactory(), List.of(control), Map.of()), schedule);
        result.orThrow("RejoinTest, seed " + seed);
        List<Application> settled = settled(control, result);

        assertEquals(4, settled.size(), "seed " + seed);
        for (Application one : settled) {
            assertEquals(settled.get(0).lines.texts, one.lines.texts, "lines, seed " + seed);
            assertEquals(settled.get(0).ledger.texts, one.ledger.texts, "ledger, seed " + seed);
            told(one, seed);
        }
        List<Application> back = settled.stream()
                .filter(one -> new HashSet<>(one.incarnations).size() > 1)
                .toList();
        assertFalse(back.isEmpty(), "nobody rejoined, seed " + seed);
        for (Application one : back) {
            String who = one.group.self() + ", seed " + seed;
            assertTrue(one.lines.adopted > 0 && one.ledger.adopted > 0, "no state was adopted by " + who);
            assertTrue(one.lines.sinceAdopted > 0 && one.ledger.sinceAdopted > 0, "nothing is executed by " + who);
        }
    }

    static List<Application> settled(ControlWorkload control, SimResult result) {
        Set<MemberId> settled = result.history().all(Event.FinalState.class).stream()
                .filter(finalState -> finalState.status() == Event.Status.SETTLED)
                .map(Event.FinalState::at)
                .collect(Collectors.toSet());
        return control.applications.stream()
                .filter(one -> one.group.state() == Group.State.ACTIVE)
                .filter(one -> settled.contains(one.group.self()))
                .toList();
    }

    /** Every submission has an outcome, and the right one. */
    static void told(Application one, long seed) {
        List<String> all = one.all();
        Set<String> there = new HashSet<>(all);
        assertEquals(there.size(), all.size(), "something is there twice, seed " + seed);
        one.conclusions.forEach((text, conclusion) -> {
            assertTrue(conclusion.isDone(), text + " has no conclusion, seed " + seed);
            if (conclusion.join() instanceof Outcome.Done<Decision> decided) {
                assertEquals(decided.value().committed(), there.contains(text), text + ", seed " + seed);
            } else if (conclusion.join() instanceof Outcome.NotExecuted) {
                assertFalse(there.contains(text), text + " was rejected, seed " + seed);
            }
        });
    }
}
