package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.simulation.VersionedModel.Flaw;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests durable nodes that run different versions of a model. All nodes that apply an entry must have the same state
 * afterwards.
 */
class VersionLevelsTest {

    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int ABSENT = -1;
    private static final String TOO_OLD = "version level of 'versioned' is 1, but this node supports only 0";

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(6, 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void states_stay_equal_while_upgrades_and_rollbacks_race_with_version_raises(long seed) {
        random(seed, Flaw.NONE).run();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"NONE", "EARLY_START"},
            mode = EnumSource.Mode.EXCLUDE)
    void checker_detects_each_planted_versioning_bug(Flaw flaw) {
        String found = assertThrows(AssertionError.class, random(1, flaw)::run).getMessage();
        assertTrue(found.contains("the states differ"), found);
    }

    private static Scenario random(long seed, Flaw flaw) {
        SeededRandom random = new SeededRandom(seed);
        Scenario scenario = new Scenario(seed, 0, flaw);
        for (int step = 0; step < 24; step++) {
            String node = random.pick(NODES);
            int minor = 1 + step / 12 - (random.chance(0.2) ? 1 : 0);
            if (random.chance(0.3)) {
                scenario.restart(node, minor);
            } else {
                scenario.remove(node)
                        .tryToRaise(random.pick(NODES))
                        .pause(random.below(60))
                        .add(node, minor);
            }
            scenario.pause(random.below(10)).tryToRaise(random.pick(NODES)).pause(random.below(500));
        }
        return scenario.restartAll(2)
                .raise("a", "level=2")
                .submit("a", 2, "Done")
                .submit("b", 2, "Done")
                .submit("c", 2, "Done");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void version_level_rises_only_when_all_voters_support_it_and_then_keeps_outdated_nodes_out(long seed) {
        new Scenario(seed, 0, Flaw.NONE)
                .update("a", 1)
                .restart("b", 1)
                .settle()
                .submit("a", 1, "consort versions raise")
                .raise("a", "c does not support level 1")
                .raise("c", "c does not support level 1")
                .restart("c", 1, 2_000)
                .pause(1_000)
                .raise("a", "voter c is missing")
                .settle()
                .update("b", 0)
                .raise("a", "b does not support level 1")
                .update("b", 1)
                .submit("a", 1, "consort versions raise")
                .raise("a", "level=1")
                .submit("c", 1, "Done")
                .settle()
                .update("b", 0)
                .settle()
                .says("b", TOO_OLD)
                .add("b", 1)
                .settle()
                .submit("b", 1, "Done")
                .restart("c", 0)
                .settle()
                .says("c", TOO_OLD)
                .restartAll(0)
                .says("a", TOO_OLD)
                .restartAll(1)
                .submit("a", 1, "Done")
                .run();
    }

    @Test
    void model_replaced_while_the_version_level_rises_adopts_that_level_or_stops_if_it_is_too_old() {
        new Scenario(1, 0, Flaw.NONE)
                .restartAll(1)
                .remove("b")
                .remove("c")
                .pause(500)
                .raise("a", "level=1")
                .add("b", 1)
                .add("c", 0)
                .settle()
                .submit("b", 1, "Done")
                .says("c", TOO_OLD)
                .restart("c", 1)
                .settle()
                .run();
    }

    @Test
    void model_added_to_a_stopped_group_is_enabled_only_when_all_members_have_it() {
        new Scenario(1, ABSENT, Flaw.NONE)
                .restart("a", 0)
                .restart("b", 0)
                .restart("c", ABSENT)
                .settle()
                .submit("a", 0, "consort versions raise")
                .raise("a", "REFUSED")
                .restartAll(0)
                .raise("a", "module=versioned, level=0")
                .submit("c", 0, "Done")
                .restartAll(ABSENT)
                .says("a", "model 'versioned', which this node does not have")
                .restartAll(0)
                .run();
    }

    @Test
    void added_model_sees_the_same_first_view_at_all_members_even_if_they_restart_from_different_snapshots() {
        new Scenario(1, ABSENT, Flaw.NONE)
                .restart("c", ABSENT)
                .settle()
                .restartAll(0)
                .raise("a", "module=versioned, level=0")
                .submit("c", 0, "Done")
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void model_can_be_added_while_nodes_crash_and_bundles_are_installed_and_uninstalled(long seed) {
        addition(seed, Flaw.NONE).run();
    }

    @Test
    void checker_detects_an_added_model_that_starts_as_soon_as_it_is_installed() {
        String found = assertThrows(AssertionError.class, addition(1, Flaw.EARLY_START)::run)
                .getMessage();
        assertTrue(found.contains("the states differ"), found);
    }

    private static Scenario addition(long seed, Flaw flaw) {
        SeededRandom random = new SeededRandom(seed);
        Scenario scenario = new Scenario(seed, ABSENT, flaw);
        // Node c never has the model in this phase, so the group cannot add it, and no node may be refused.
        for (int step = 0; step < 8; step++) {
            String node = random.pick(NODES);
            if (node.equals("c") || random.chance(0.4)) {
                scenario.restart(node, node.equals("c") || random.chance(0.5) ? ABSENT : 0)
                        .pause(20);
            } else {
                scenario.remove(node).pause(random.below(60)).add(node, 0);
            }
            scenario.tryToRaise(random.pick(NODES)).pause(random.below(500));
        }
        scenario.settle()
                .update("a", 0)
                .update("b", 0)
                .raise("a", "c does not have model")
                .add("c", 0);
        for (int step = 0; step < 4; step++) {
            String node = random.pick(NODES);
            scenario.pause(random.below(20)).tryToRaise(random.pick(NODES)).pause(random.below(4));
            if (random.chance(0.6)) {
                scenario.restart(node, 0).pause(20 + random.below(700));
            } else {
                scenario.update(node, 0);
            }
        }
        scenario.settle().raise("a", "module=versioned, level=0");
        NODES.forEach(node -> scenario.submit(node, 0, "Done"));
        return scenario.restartAll(0).submit("c", 0, "Done");
    }

    /**
     * A scripted scenario that runs in virtual time, under load and with all of the simulator's checkers. With an odd
     * seed, a restart replays the whole epoch.
     */
    private static final class Scenario implements Application {

        private record Step(long atMillis, Runnable action) {}

        private final long seed;
        private final Flaw flaw;
        private final List<Step> steps = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();
        private final Map<String, Integer> builds = new HashMap<>();
        private final Map<String, VersionedModel> models = new HashMap<>();
        private final Map<String, Process> processes = new HashMap<>();
        private final Map<Long, Long> states = new HashMap<>();
        private long nowMillis = 300;

        Scenario(long seed, int minor, Flaw flaw) {
            this.seed = seed;
            this.flaw = flaw;
            NODES.forEach(node -> builds.put(node, minor));
        }

        Scenario pause(long millis) {
            nowMillis += millis;
            return this;
        }

        Scenario settle() {
            return pause(3_000);
        }

        private Scenario then(Runnable action) {
            steps.add(new Step(nowMillis, action));
            return pause(1);
        }

        private Group group(String node) {
            return processes.get(node).group();
        }

        Scenario restart(String node, int minor) {
            return restart(node, minor, 5);
        }

        Scenario restart(String node, int minor, long downMillis) {
            return then(() -> {
                builds.put(node, minor);
                processes.get(node).kill(downMillis);
            });
        }

        Scenario restartAll(int minor) {
            NODES.forEach(node -> restart(node, minor));
            return settle();
        }

        Scenario remove(String node) {
            return then(() -> processes.get(node).uninstall(models.get(node)));
        }

        Scenario add(String node, int minor) {
            return then(() -> {
                builds.put(node, minor);
                processes.get(node).install(models(node).get(0));
            });
        }

        Scenario update(String node, int minor) {
            return remove(node).pause(100).add(node, minor).pause(300);
        }

        Scenario tryToRaise(String node) {
            return then(() -> group(node).admin().raiseVersionLevels());
        }

        Scenario raise(String node, String answer) {
            return expect(answer, () -> Outcome.of(group(node).admin().raiseVersionLevels()));
        }

        Scenario submit(String node, int operation, String answer) {
            return expect(answer, () -> models.get(node).submit(operation));
        }

        Scenario says(String node, String why) {
            return expect(
                    why, () -> CompletableFuture.completedFuture(group(node).stateDetail()));
        }

        private Scenario expect(String part, Supplier<CompletableFuture<?>> request) {
            AtomicReference<Object> answer = new AtomicReference<>("no answer");
            long atMillis = nowMillis;
            return then(() -> request.get().thenAccept(answer::set)).pause(300).then(() -> {
                if (!answer.toString().contains(part)) {
                    problems.add("at " + atMillis + " ms, expected " + part + ", but got " + answer);
                }
            });
        }

        @Override
        public List<ModelFactory> models(String node) {
            models.put(node, new VersionedModel(builds.get(node), flaw, (index, hash) -> {
                if (!states.computeIfAbsent(index, first -> hash).equals(hash) && problems.isEmpty()) {
                    problems.add("the states differ at index " + index);
                }
            }));
            return builds.get(node) == ABSENT ? List.of() : List.of(models.get(node));
        }

        @Override
        public boolean mayStop(String why) {
            return why.contains("version level") || why.contains("which this node does not have");
        }

        @Override
        public void started(Process process) {
            processes.put(process.name(), process);
            write(process, 0);
        }

        private void write(Process process, int count) {
            VersionedModel model = models.get(process.name());
            if (model.hasStarted()) {
                model.submit(count % 3);
                model.submitUnchecked(count % 4 == 0 ? new byte[0] : new byte[] {(byte) (count % 4)});
            }
            if (!steps.isEmpty()) {
                process.after(50, () -> write(process, count + 1));
            }
        }

        @Override
        public void bootstrapped(VirtualClock clock) {
            steps.forEach(step -> clock.after(step.atMillis() * VirtualClock.MILLI, () -> {
                steps.remove(step);
                step.action().run();
            }));
        }

        void run() {
            ClusterSim.Plan plan = new ClusterSim.Plan(
                    List.of(new QuorumFactory()),
                    List.of(),
                    seed % 2 == 0 ? Map.of("storage.log.bytes", "4096", "storage.segment.bytes", "4096") : Map.of(),
                    Optional.of(left -> false),
                    true);
            Schedule schedule = Schedule.quiet(seed, NODES.size())
                    .policy(View.Policy.STATIC)
                    .settings(Map.of("storage", "durable", "election.timeout.ms", "150"))
                    .load(new Schedule.Load(nowMillis, 100_000, 100, 1));
            SimResult result = ClusterSim.runOnce(plan, schedule, Trace.none(), this);
            assertEquals(List.of(), problems, "seed " + seed);
            result.orThrow("VersionLevelsTest");
            assertEquals(List.of(), steps, "steps that did not run");
        }
    }
}
