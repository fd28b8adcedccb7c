package org.consort.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.control.machine.ControlFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.ByContact;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.ClusterSim.SeedLists;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.SurvivalPolicy;
import org.consort.testkit.sim.TestedProtocol;

/**
 * The kinds of seeded simulation run for the ring protocol. A run uses either bare protocol instances, or whole nodes
 * with the models that come with Consort.
 */
public enum RingRuns implements Runs {
    /** Bare instances of the ring protocol on the simulator's minimal host. */
    BARE(Levels.BARE, RingRuns::schedule),
    /** Bare instances of the ring protocol in groups of 9 to 64 members. */
    MANY(Levels.BARE, RandomSchedules::ofLargeGroup),
    /**
     * Bare instances of the ring protocol in groups of 9 to 64 members, where silent members are bypassed long before
     * they are suspected.
     */
    MANY_BYPASS(Levels.BARE_LONG_TIMEOUT, RandomSchedules::ofLargeGroup),
    /** Whole nodes, with the real host, the ring protocol and the control model. */
    WORLD(Levels.WHOLE, RingRuns::schedule),
    /**
     * Bare instances of the ring protocol, with blocks so large that only a few fit into a frame. The numbers assigned
     * to blocks therefore arrive before the blocks themselves.
     */
    LARGE(Levels.BARE, seed -> large(schedule(seed))),
    /** Whole nodes that compare their states through votes, and send messages large enough to be fragmented. */
    CONSISTENCY(Levels.CONSISTENCY, RingRuns::schedule),
    /** Like {@code CONSISTENCY}, with stack changes during the other faults. */
    STACKS(Levels.CONSISTENCY, RingRuns::withStackChanges),
    /** Like {@code STACKS}, with two transports between which the group moves back and forth. */
    TRANSPORTS(Levels.TRANSPORTS, seed -> TransportMigrationSchedules.in(withStackChanges(seed))),
    /** Like {@code CONSISTENCY}, with in-place updates of modules during the other faults. */
    REPLACED(Levels.CONSISTENCY, RingRuns::replaced),
    /** Whole nodes whose machines lose power, while one node may be cut off. */
    POWER_LOSS(Levels.PARTIAL_SEEDS, PowerLossSchedules::of),
    /** Whole nodes, a minority of which crashes at the worst moment. */
    MINORITY_LOSS(Levels.WHOLE, MinorityLossSchedules::inMemory),
    /** Whole nodes with contradictory seed lists, in an adverse environment. */
    ADVERSE(Levels.CONTRADICTORY_SEEDS, AdverseSchedules::inMemory),
    /** Bare instances of the ring protocol, with a workload that includes linearizable reads. */
    READS(Levels.BARE, seed -> Runs.reading(schedule(seed))),
    /** Whole nodes that perform linearizable reads while the stack changes and other faults occur. */
    READERS(Levels.CONSISTENCY, seed -> Runs.reading(withStackChanges(seed))),
    /** Bare instances of the ring protocol that bypass silent members long before suspecting them. */
    BYPASS(Levels.BARE_LONG_TIMEOUT, BypassSchedules::of),
    /** Like {@code BYPASS}, but with whole nodes that compare their states through votes, and with stack changes. */
    BYPASS_WORLD(Levels.LONG_TIMEOUT, seed -> withStackChanges(BypassSchedules.of(seed)));

    private static final int LARGE_BYTES = 200_000;
    private static final int LARGE_GAP_FACTOR = 4;

    /** The lowest resilience that is safe with the majority policy in groups of up to nine members. */
    private static final int SAFE_RESILIENCE = 4;

    /**
     * Holds the simulation levels. They are in a nested class so that they are initialized before the enum constants
     * that use them.
     */
    private static final class Levels {
        static final ProtocolFactory RING = new RingFactory();
        static final SimulationLevel BARE = new SimulationLevel.Bare(new TestedProtocol(RING));
        static final SimulationLevel BARE_LONG_TIMEOUT =
                new SimulationLevel.Bare(new TestedProtocol(RING, Levels::mayBlock, 2_500));
        static final SimulationLevel LONG_TIMEOUT =
                new SimulationLevel.Whole(plan(new ConsistencyChecker.Factory(), new ControlFactory())
                        .with(Map.of("suspicion.timeout.ms", "900", "heartbeat.ms", "100")));
        static final SimulationLevel WHOLE = whole(new ControlFactory());
        static final SimulationLevel CONSISTENCY = whole(new ConsistencyChecker.Factory(), new ControlFactory());

        static final SimulationLevel TRANSPORTS =
                new SimulationLevel.Whole(plan(new ConsistencyChecker.Factory(), new ControlFactory())
                        .withExtraTransport(TransportMigrationSchedules.OTHER));

        static final SimulationLevel PARTIAL_SEEDS = new SimulationLevel.Whole(
                plan(new ConsistencyChecker.Factory(), new ControlFactory()).with(SeedLists.PARTIAL));

        static final SimulationLevel CONTRADICTORY_SEEDS =
                new SimulationLevel.Whole(plan(new ControlFactory()).with(SeedLists.CONTRADICTORY));

        /**
         * Returns true if the survivors are allowed to block. Beyond what {@link ByContact} allows, they may block if
         * all of them are bypassed and a dead member had lost contact with them. That member may have delivered blocks
         * that the survivors lack, and they cannot find out (rule 3 of ADR 46). {@code ByContact} usually covers this
         * case too, because every member of the bypassing ring has lost contact with the survivors. It does not if one
         * of those members died before it had accepted that ring.
         */
        private static boolean mayBlock(List<SurvivalPolicy.Left> left) {
            return new ByContact().mayStall(left)
                    || left.stream()
                            .allMatch(member -> member.statistics().flag("ring.bypassed.self", false)
                                    && member.diedInContact().size() + left.size()
                                            < member.view().size());
        }

        private static SimulationLevel whole(ModelFactory... models) {
            return new SimulationLevel.Whole(plan(models));
        }

        private static ClusterSim.Plan plan(ModelFactory... models) {
            return new ClusterSim.Plan(RING, List.of(models), Map.of());
        }
    }

    private final SimulationLevel level;
    private final LongFunction<Schedule> schedules;

    RingRuns(SimulationLevel level, LongFunction<Schedule> schedules) {
        this.level = level;
        this.schedules = schedules;
    }

    @Override
    public SimResult run(long seed) {
        return level.run(schedules.apply(seed));
    }

    @Override
    public SimResult trace(long seed, int lines) {
        return level.trace(schedules.apply(seed), lines);
    }

    /** Runs a fault schedule on complete simulated nodes, as opposed to bare protocol instances. */
    public static SimResult whole(Schedule schedule) {
        return Levels.WHOLE.run(schedule);
    }

    @Override
    public String replayCommand(long seed) {
        return Runs.replayCommand(" -Dconsort.level=" + name(), seed);
    }

    /** Returns random settings of the ring protocol that suit the given policy. */
    public static Map<String, String> settings(SeededRandom random, View.Policy policy) {
        Map<String, String> settings = new HashMap<>();
        if (random.chance(0.3)) {
            settings.put("window.bytes", String.valueOf(random.between(4_096, 40_000)));
        }
        if (policy == View.Policy.MAJORITY && random.chance(0.3)) {
            settings.put("resilience", String.valueOf(random.between(SAFE_RESILIENCE, 8)));
        }
        return settings;
    }

    private static Schedule withStackChanges(long seed) {
        return withStackChanges(schedule(seed));
    }

    private static Schedule withStackChanges(Schedule schedule) {
        SeededRandom random = new SeededRandom(schedule.seed() + 2);
        List<Schedule.Timed> changes = new ArrayList<>();
        for (long left = random.between(1, 5); left > 0; left--) {
            String who = RandomSchedules.name(random.below(schedule.members()));
            // Often time the change to coincide with another fault, so that a view change interrupts the vote, or a
            // member crashes just after the last answer.
            long at = schedule.faults().isEmpty() || random.chance(0.4)
                    ? random.between(0, schedule.load().millis())
                    : Math.max(0, random.pick(schedule.faults()).atMillis() + random.between(-15, 15));
            ProtocolStack stack = new ProtocolStack(RingFactory.TYPE, settings(random, schedule.policy()));
            changes.add(Schedule.at(at, new Fault.ChangeStack(who, stack)));
        }
        return schedule.withExtraFaults(changes);
    }

    private static Schedule replaced(long seed) {
        return BundleUpdateSchedules.in(schedule(seed));
    }

    private static Schedule schedule(long seed) {
        Schedule schedule = RandomSchedules.of(seed);
        return schedule.settings(settings(new SeededRandom(seed + 1), schedule.policy()));
    }

    private static Schedule large(Schedule schedule) {
        Schedule.Load load = schedule.load();
        return schedule.load(
                new Schedule.Load(load.millis(), LARGE_GAP_FACTOR * load.gapMicros(), LARGE_BYTES, load.atomicShare()));
    }
}
