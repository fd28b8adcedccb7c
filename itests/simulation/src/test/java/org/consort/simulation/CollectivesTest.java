package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.ProtocolStack;
import org.consort.collectives.FailureMode;
import org.consort.collectives.machine.CollectivesFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each run has at least 1,000 consecutive collective operations, while members crash, pause and are cut off, and the
 * stack and the model change.
 */
@Tag("full")
class CollectivesTest {

    private static final int MEMBERS = CollectivesWorkload.SIZE + 1;
    private static final long MILLIS = 4_000;

    @ParameterizedTest
    @EnumSource
    void every_collective_operation_has_the_same_outcome_at_all_members(FailureMode mode) {
        long seeds = Seeds.scaled(1);
        int failed = Seeds.fixedAndFresh("collectives", 1, 1)
                .mapToInt(seed -> pass(mode, seed * 5 + mode.ordinal()))
                .sum();
        System.out.println("collectives: " + failed + " failed operations under " + mode);
        assertTrue(failed >= seeds, failed + " failed operations");
    }

    private static int pass(FailureMode mode, long seed) {
        ClusterSim.Plan plan =
                plan(seed, new CollectivesFactory()).with(Map.of("direct.inline", String.valueOf(seed % 3 == 0)));
        CollectivesWorkload workload = new CollectivesWorkload(mode);
        ClusterSim.runOnce(plan, schedule(seed), Trace.none(), workload).orThrow("CollectivesTest, seed " + seed);
        assertEquals(Optional.empty(), workload.violation(), "seed " + seed);
        return workload.failed();
    }

    /** Returns the simulation plan. The seed selects the protocol with which the group starts. */
    static ClusterSim.Plan plan(long seed, ModelFactory model) {
        List<ProtocolFactory> protocols = seed % 2 == 0
                ? List.of(new RingFactory(), new QuorumFactory())
                : List.of(new QuorumFactory(), new RingFactory());
        return new ClusterSim.Plan(protocols, List.of(model), Map.of(), Optional.of(left -> true));
    }

    /** Returns a random schedule whose faults are far enough apart that a majority always remains. */
    static Schedule schedule(long seed) {
        SeededRandom random = new SeededRandom(seed * 17);
        List<Schedule.Timed> faults = new ArrayList<>();
        for (long at = random.between(0, 400); at < MILLIS; at += random.between(350, 700)) {
            faults.add(Schedule.at(at, fault(random)));
        }
        return Schedule.quiet(seed, MEMBERS)
                .load(new Schedule.Load(MILLIS, 200_000, 100, 0.8))
                .faults(faults.toArray(new Schedule.Timed[0]));
    }

    private static Fault fault(SeededRandom random) {
        String who = RandomSchedules.name(random.below(MEMBERS));
        return switch (random.below(8)) {
            case 0 -> new Fault.Pause(who, random.between(100, 600));
            case 1 -> new Fault.Split(Set.of(who), random.between(100, 600));
            case 2 -> new Fault.Break(who, RandomSchedules.name(random.below(MEMBERS)));
            case 3 ->
                new Fault.ChangeStack(
                        who, ProtocolStack.of(random.chance(0.5) ? RingFactory.TYPE : QuorumFactory.TYPE));
            case 4 -> new Fault.Replace(who, Fault.Part.MODEL, random.between(1, 150));
            default -> new Fault.Crash(who, random.chance(0.7), random.between(50, 300));
        };
    }
}
