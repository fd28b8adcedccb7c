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

/** Runs of the ring by seed: bare machines, or whole nodes with the models that come with Consort. */
public enum RingRuns implements Runs {
    /** Ring machines over the simulator's minimal host. */
    BARE(Levels.BARE, RingRuns::schedule),
    /** The same with 9 to 64 members. */
    MANY(Levels.BARE, RandomSchedules::ofLargeGroup),
    /** 9 to 64 members that are bypassed long before they are suspected. */
    MANY_BYPASS(Levels.BARE_LONG_TIMEOUT, RandomSchedules::ofLargeGroup),
    /** Whole nodes: host, ring, control. */
    WORLD(Levels.WHOLE, RingRuns::schedule),
    /** Ring machines whose blocks are so large that a frame holds few of them: numbers run ahead of blocks. */
    LARGE(Levels.BARE, seed -> large(schedule(seed))),
    /** Whole nodes that compare their states by votes, and send messages that are cut into fragments. */
    CONSISTENCY(Levels.CONSISTENCY, RingRuns::schedule),
    /** The same, and their stack is changed during the other faults. */
    STACKS(Levels.CONSISTENCY, RingRuns::withStackChanges),
    /** The same with two transports, between which the group moves back and forth. */
    TRANSPORTS(Levels.TRANSPORTS, seed -> TransportMigrationSchedules.in(withStackChanges(seed))),
    /** The same nodes, whose modules are updated in place during the other faults. */
    REPLACED(Levels.CONSISTENCY, RingRuns::replaced),
    /** Whole nodes whose machines lose power, while one of them may be cut off. */
    POWER_LOSS(Levels.PARTIAL_SEEDS, PowerLossSchedules::of),
    /** Whole nodes, of which a minority dies at the worst moment. */
    MINORITY_LOSS(Levels.WHOLE, MinorityLossSchedules::inMemory),
    /** Whole nodes with contradictory seed lists, in an adverse environment. */
    ADVERSE(Levels.CONTRADICTORY_SEEDS, AdverseSchedules::inMemory),
    /** Ring machines that are asked for reads. */
    READS(Levels.BARE, seed -> Runs.reading(schedule(seed))),
    /** Whole nodes that read, while their stack is changed and other faults occur. */
    READERS(Levels.CONSISTENCY, seed -> Runs.reading(withStackChanges(seed))),
    /** Ring machines that bypass silent members long before they suspect them. */
    BYPASS(Levels.BARE_LONG_TIMEOUT, BypassSchedules::of),
    /** The same with whole nodes that vote, and whose stack is changed. */
    BYPASS_WORLD(Levels.LONG_TIMEOUT, seed -> withStackChanges(BypassSchedules.of(seed)));

    private static final int LARGE_BYTES = 200_000;
    private static final int LARGE_GAP_FACTOR = 4;

    /** Resilience that any majority of nine members meets. */
    private static final int SAFE_RESILIENCE = 4;

    /** Made before the constants that use them. */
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
         * Survivors that are all bypassed may also block, if a dead member had lost contact with them. That member may
         * have delivered blocks that they lack, and they can't tell: rule 3 of ADR 46. Usually {@link ByContact} allows
         * this too, since every member of the ring has lost contact. It does not if one of them died before it had
         * accepted that ring.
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

    /** Runs whole nodes through a schedule. */
    public static SimResult whole(Schedule schedule) {
        return Levels.WHOLE.run(schedule);
    }

    @Override
    public String replayCommand(long seed) {
        return Runs.replayCommand(" -Dconsort.level=" + name(), seed);
    }

    /** Settings of the ring for a random schedule. */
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
            // Occasionally in the middle of what goes wrong: a vote that a view change interrupts, a crash after the
            // last answer.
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
