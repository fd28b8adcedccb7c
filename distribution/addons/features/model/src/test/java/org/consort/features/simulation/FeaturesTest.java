package org.consort.features.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates the installation, update and removal of features while runtimes fail, members crash, pause and are
 * partitioned, and all nodes restart. The seed selects the ring, the quorum protocol, or the quorum protocol with logs
 * on disk. Also verifies that the checker detects deliberately injected flaws.
 */
@Tag("full")
class FeaturesTest {

    private static final int MAX_SEEDS = 40;
    private static final long MILLIS = 8_000;

    @Test
    void simulation_finds_no_violation_with_fixed_seeds() {
        long seeds = Seeds.scaled(8, 3);
        Map<String, Integer> counts = pass(LongStream.rangeClosed(1, seeds));
        for (String often :
                List.of("committed INSTALL", "committed UPDATE", "committed REMOVE", "rolled back", "dry runs")) {
            assertTrue(counts.getOrDefault(often, 0) >= seeds, often + ": " + counts);
        }
        assertTrue(counts.getOrDefault("acknowledged", 0) >= 10 * seeds, counts.toString());
        assertTrue(counts.getOrDefault("committed RESTORE", 0) >= seeds / 8, counts.toString());
        assertTrue(
                counts.getOrDefault("blocked", 0) + counts.getOrDefault("rewound", 0) <= seeds / 8, counts.toString());
    }

    @Test
    void simulation_finds_no_violation_with_fresh_seeds() {
        pass(Seeds.fresh("features", 2));
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.seed", matches = "-?\\d+")
    void replays_the_simulation_with_the_seed_from_the_system_property() {
        pass(LongStream.of(Long.getLong("consort.seed")));
    }

    @Test
    void feature_update_is_aborted_when_the_last_selected_member_leaves() {
        pass(LongStream.of(22));
    }

    @Test
    void no_deployment_is_rolled_back_in_a_run_without_faults() {
        FeaturesRun run = new FeaturesRun(2, FeaturesFlaw.NONE, false);
        simulate(run, schedule(2).faults(new Schedule.Timed[0]), Trace.none()).orThrow("FeaturesTest");
        assertEquals(Optional.empty(), run.violation());
        assertEquals(0, run.checker.counts.getOrDefault("rolled back", 0));
        assertTrue(run.checker.counts.getOrDefault("acknowledged", 0) > 30, run.checker.counts.toString());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void simulation_checker_detects_each_deliberately_injected_bug(FeaturesFlaw flaw) {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            FeaturesRun run = new FeaturesRun(seed, flaw, true);
            simulate(run, schedule(seed), Trace.none());
            if (run.violation().filter(each -> each.startsWith(flaw.property)).isPresent()) {
                System.out.println(flaw + ": seed " + seed);
                return;
            }
        }
        fail(flaw.property + " does not catch " + flaw);
    }

    private static Map<String, Integer> pass(LongStream seeds) {
        Map<String, Integer> counts = new TreeMap<>();
        seeds.forEach(seed -> {
            FeaturesRun run = new FeaturesRun(seed, FeaturesFlaw.NONE, true);
            SimResult result = simulate(run, schedule(seed), Trace.last(Integer.getInteger("consort.trace", 0)));
            Optional<String> violation =
                    run.checker.violation().or(result::violation).or(run::violation);
            new SimResult(
                            result.schedule(),
                            violation,
                            result.history(),
                            result.events(),
                            result.virtualNanos(),
                            result.trace())
                    .orThrow(
                            "-Dtest=FeaturesTest#replays_the_simulation_with_the_seed_from_the_system_property -Dconsort.trace=20000 -Dconsort.seed="
                                    + seed);
            run.checker.counts.forEach((what, count) -> counts.merge(what, count, Integer::sum));
            counts.merge("rewound", run.checker.isRewound() ? 1 : 0, Integer::sum);
            counts.merge("blocked", run.isBlocked() ? 1 : 0, Integer::sum);
        });
        System.out.println("features: " + counts);
        return counts;
    }

    private static SimResult simulate(FeaturesRun run, Schedule schedule, Trace trace) {
        ProtocolFactory protocol = schedule.seed() % 2 == 0 ? new RingFactory() : new QuorumFactory();
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(protocol),
                List.of(run),
                Map.of("features.unprotected", "true"),
                Optional.of(left -> true),
                isDurable(schedule.seed()));
        return ClusterSim.runOnce(plan, schedule, trace, run);
    }

    private static boolean isDurable(long seed) {
        return seed % 4 == 3;
    }

    private static Schedule schedule(long seed) {
        SeededRandom random = new SeededRandom(seed * 7);
        List<Schedule.Timed> faults = new ArrayList<>();
        for (long left = random.between(2, 10); left > 0; left--) {
            faults.add(Schedule.at(random.between(50, MILLIS), fault(random)));
        }
        for (long left = random.between(0, 2); left > 0; left--) {
            faults.addAll(restart(random, random.between(1_000, MILLIS), isDurable(seed)));
        }
        return Schedule.quiet(seed, FeaturesRun.NODES)
                .settings(isDurable(seed) ? Map.of("storage", "durable") : Map.of())
                .load(new Schedule.Load(MILLIS, 500_000, 100, 1))
                .withExtraFaults(faults);
    }

    /**
     * Returns the faults that restart all nodes. The first seed, which is the likely bootstrap node, may be killed
     * earlier, so that it misses the last deployments, and may lose its disk.
     */
    private static List<Schedule.Timed> restart(SeededRandom random, long at, boolean isDurable) {
        Schedule.Timed all = Schedule.at(at, new Fault.KillAll(random.chance(0.5), 400));
        long earlier = random.between(0, 900);
        Fault.DiskFate disk = !isDurable && random.chance(0.4) ? Fault.DiskFate.EMPTIED : Fault.DiskFate.KEPT;
        return random.chance(0.3)
                ? List.of(all)
                : List.of(Schedule.at(at - earlier, new Fault.Kill("a", false, disk, earlier + 1)), all);
    }

    private static Fault fault(SeededRandom random) {
        String who = RandomSchedules.name(random.below(FeaturesRun.NODES));
        String other = RandomSchedules.name(random.below(FeaturesRun.NODES));
        return switch (random.below(7)) {
            case 0, 1 -> new Fault.Crash(who, random.chance(0.5), random.between(100, 800));
            case 2 -> new Fault.Pause(who, random.between(100, 1_200));
            case 3 -> new Fault.Split(Set.copyOf(List.of(who, other)), random.between(200, 1_500));
            case 4 -> new Fault.FalseSuspicion(who, other, random.between(100, 700));
            default -> new Fault.Replace(who, Fault.Part.MODEL, random.between(1, 150));
        };
    }
}
