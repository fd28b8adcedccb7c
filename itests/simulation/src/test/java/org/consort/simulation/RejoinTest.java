package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Tests that live members that were wrongly excluded rejoin under load, and that handlers that were registered once
 * keep running afterwards.
 */
class RejoinTest {

    private static final Schedule.Load LOAD = new Schedule.Load(3_000, 20_000, 100, 0.8);

    @Test
    void registered_handlers_keep_running_at_members_that_rejoin_under_load() {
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

    /** Asserts that every submission has an outcome, and that the outcome matches the application's state. */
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

    /** Tests the objects that an application holds on to while its node goes through several incarnations. */
    @Nested
    class Scripted extends Scenarios {

        @Test
        void model_api_is_available_before_the_join_and_stays_the_same_object_across_incarnations() {
            Group c = cluster.start("c");
            HistoryModel.NodeModel held = c.get(HistoryModel.NodeModel.class);
            assertTrue(held.machines.isEmpty(), "no incarnation has started");
            cluster.start("a");
            cluster.start("b");
            cluster.awaitTogether("a", "b", "c");

            exclude("c");
            assertSame(held, c.get(HistoryModel.NodeModel.class));
            assertTrue(held.machines.get(0).stopped);
            assertEquals(2, held.machines.size());

            CompletableFuture<Void> left = c.leave();
            cluster.await("gone", left::isDone);
            assertSame(held, c.get(HistoryModel.NodeModel.class));
            assertTrue(held.now().stopped);
            assertRejected(held.now().add("after the last incarnation").join());
        }

        @Test
        void state_machine_of_an_ended_incarnation_runs_no_tasks_timers_or_submissions() {
            cluster.startAll("a", "b", "c");
            HistoryModel former = cluster.history("c");
            exclude("c");
            List<String> ran = new ArrayList<>();

            former.context.execute(() -> ran.add("a task"));
            former.context.callAfter(0, 7);
            CompletableFuture<Outcome<ByteBuffer>> late = former.add("late");
            cluster.run(1_000);

            assertEquals(List.of(), ran);
            assertEquals(List.of(), former.alarms);
            assertRejected(late.join());
            assertEquals(List.of(), cluster.history("a").entries);
        }

        @Test
        void all_submissions_under_load_have_accurate_outcomes_after_a_rejoin() {
            cluster.startAll("a", "b", "c");
            List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
            cluster.pause("c");
            for (int i = 0; i < 400; i++) {
                outcomes.add(cluster.history("c").add("c" + i));
                cluster.run(5);
                if (i == 200) {
                    cluster.awaitTogether("a", "b");
                    cluster.resume("c");
                }
            }
            cluster.awaitTogether("a", "b", "c");
            cluster.run(1_000);

            assertTrue(outcomes.stream().allMatch(CompletableFuture::isDone), "an outcome is missing");
            List<String> log = cluster.history("a").entries;
            for (int i = 0; i < outcomes.size(); i++) {
                Outcome<ByteBuffer> outcome = outcomes.get(i).join();
                boolean isThere = log.contains("c" + i);
                assertTrue(!(outcome instanceof Outcome.Done) || isThere, "c" + i + " is lost");
                assertTrue(!(outcome instanceof Outcome.NotExecuted) || !isThere, "c" + i + " is there");
            }
            assertEquals(log, cluster.history("c").entries);
        }

        @Test
        void join_fails_without_side_effects_if_a_model_rejects_its_settings() {
            cluster.seeds("a");
            var good = cluster.settings;
            cluster.settings = good.with("history.colour", "red");
            String why = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                    .getMessage();

            assertTrue(why.contains("history") && why.contains("colour"), why);
            cluster.settings = good;
            cluster.startAll("a");
        }

        private void exclude(String name) {
            List<String> others = new ArrayList<>(List.of("a", "b", "c"));
            others.remove(name);
            cluster.pause(name);
            cluster.awaitTogether(others.toArray(new String[0]));
            cluster.resume(name);
            cluster.awaitTogether("a", "b", "c");
        }

        private static void assertRejected(Outcome<ByteBuffer> outcome) {
            Outcome.NotExecuted<?> rejected = assertInstanceOf(Outcome.NotExecuted.class, outcome);
            assertEquals(Outcome.Reason.NOT_A_MEMBER, rejected.reason());
        }
    }
}
