package org.consort.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.consort.Force;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.control.machine.ControlFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ByVotes;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.ClusterSim.SeedLists;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.SurvivalPolicy;
import org.consort.testkit.sim.TestedProtocol;
import org.consort.testkit.sim.Trace;

/**
 * The kinds of seeded simulation run for the quorum protocol. A run uses either bare protocol instances, or whole nodes
 * with the models that come with Consort.
 */
public enum QuorumRuns implements Runs {
    /** Bare instances of the quorum protocol on the simulator's minimal host. */
    BARE(Levels.BARE, QuorumRuns::schedule),
    /** Bare instances of the quorum protocol in groups of 9 to 64 members. */
    MANY(Levels.BARE, seed -> RandomSchedules.ofLargeGroup(seed).policy(View.Policy.MAJORITY)),
    /** Whole nodes, with the real host, the quorum protocol and the control model. */
    WORLD(Levels.WHOLE, QuorumRuns::schedule),
    /**
     * Whole nodes whose machines lose power, while one node may be cut off. Each node has only some of the other nodes
     * as seeds.
     */
    POWER_LOSS(Levels.PARTIAL_SEEDS, PowerLossSchedules::of),
    /** Whole nodes, a minority of which crashes at the worst moment. */
    MINORITY_LOSS(Levels.STRICT, MinorityLossSchedules::inMemory),
    /** Whole nodes with logs on disk, a minority of which crashes at the worst moment. */
    DURABLE_MINORITY_LOSS(Levels.DURABLE, MinorityLossSchedules::onDisk),
    /** Whole nodes with contradictory seed lists, in an adverse environment. */
    ADVERSE(Levels.CONTRADICTORY_SEEDS, AdverseSchedules::inMemory),
    /** Whole nodes with logs on disk and contradictory seed lists, in an adverse environment. */
    DURABLE_ADVERSE(Levels.DURABLE_CONTRADICTORY_SEEDS, AdverseSchedules::onDisk),
    /** Whole nodes that switch between the ring and the quorum protocol while other faults occur. */
    PROTOCOLS(Levels.PROTOCOLS, QuorumRuns::changingProtocols),
    /** Whole nodes that switch between the two protocols, and also between two transports. */
    TRANSPORTS(Levels.TRANSPORTS, seed -> TransportMigrationSchedules.in(changingProtocols(seed))),
    /** Whole nodes with encrypted links that switch between the two protocols and between two transports. */
    GUARDED(Levels.GUARDED, seed -> TransportMigrationSchedules.in(changingProtocols(seed))),
    /** Whole nodes with logs on disk. All nodes are killed at the same time, and disks fail. */
    DURABLE(Levels.DURABLE, DurableSchedules::of),
    /** Like {@code DURABLE}, but with disks that are slow or hang, and with crashes during stack changes. */
    DURABLE_SLOW(Levels.DURABLE, DurableSchedules::slow),
    /** Like {@code DURABLE}, but each node has only some of the other nodes as seeds. */
    DURABLE_SEEDS(Levels.DURABLE_SEEDS, DurableSchedules::of),
    /**
     * Like {@code DURABLE}, but with two transports, so a log that was started over one transport may continue over the
     * other.
     */
    DURABLE_TRANSPORTS(
            Levels.DURABLE_TRANSPORTS,
            seed -> TransportMigrationSchedules.with(QuorumFactory.TYPE, DurableSchedules.of(seed))),
    /** Whole nodes that change protocols, and whose modules are also updated in place. */
    REPLACED(Levels.PROTOCOLS, seed -> BundleUpdateSchedules.in(changingProtocols(seed))),
    /**
     * Whole nodes with logs on disk that are all killed at the same time, and whose modules are also updated in place.
     */
    REPLACED_DURABLE(Levels.DURABLE, seed -> BundleUpdateSchedules.in(DurableSchedules.of(seed))),
    /** Bare instances of the quorum protocol, with a workload that includes linearizable reads. */
    READS(Levels.BARE, seed -> Runs.reading(schedule(seed))),
    /** Bare instances of the quorum protocol, with so few requests that the group is often quiescent. */
    SPARSE(Levels.BARE, seed -> sparse(schedule(seed))),
    /** Whole nodes with logs on disk, with so few requests that the group is often quiescent. */
    DURABLE_SPARSE(Levels.DURABLE, seed -> sparse(DurableSchedules.of(seed))),
    /** Whole nodes that perform linearizable reads while the group switches protocols and other faults occur. */
    READERS(Levels.PROTOCOLS, seed -> Runs.reading(changingProtocols(seed))),
    /**
     * Whole nodes on either protocol, with operators who force the group to continue. Most force requests apply only if
     * the group is blocked.
     */
    FORCED(Levels.PROTOCOLS, seed -> forced(changingProtocols(seed), Levels.EITHER)),
    /**
     * Whole nodes with logs on disk that are all killed at the same time. Operators force the group to continue, and
     * the group moves between two transports.
     */
    FORCED_DURABLE(
            Levels.DURABLE_TRANSPORTS,
            seed -> TransportMigrationSchedules.with(
                    QuorumFactory.TYPE, forced(DurableSchedules.of(seed), Levels.ON_DISK)));

    /**
     * Holds the simulation levels. They are in a nested class so that they are initialized before the enum constants
     * that use them.
     */
    private static final class Levels {
        /** The stacks that an operator may choose when forcing a group that keeps its state in memory. */
        static final List<ProtocolStack> EITHER =
                List.of(ProtocolStack.of(QuorumFactory.TYPE), ProtocolStack.of(RingFactory.TYPE));

        static final List<ProtocolStack> ON_DISK =
                List.of(ProtocolStack.of(QuorumFactory.TYPE).with("storage", "durable"));

        static final SimulationLevel BARE = new SimulationLevel.Bare(
                new TestedProtocol(new QuorumFactory(), new ByVotes(QuorumFactory.TYPE, true)));

        /**
         * Decides when a group of whole nodes may stall. A restart does not count as proof of a crash: clocks differ,
         * so the new incarnation may look older than the incarnation that died.
         */
        static final SurvivalPolicy SURVIVAL = new ByVotes(QuorumFactory.TYPE, false);

        static final SimulationLevel WHOLE = new SimulationLevel.Whole(plan(SURVIVAL, new QuorumFactory()));

        /** Whole nodes, for which every stall of the group counts as a violation. */
        static final SimulationLevel STRICT = new SimulationLevel.Whole(plan(left -> false, new QuorumFactory()));

        static final SimulationLevel PARTIAL_SEEDS =
                new SimulationLevel.Whole(plan(SURVIVAL, new QuorumFactory()).with(SeedLists.PARTIAL));

        /**
         * The plan for nodes that have both protocols. While the group runs on the ring, every reported stall is
         * accepted; {@code RingRuns} checks the ring's stalls more strictly.
         */
        private static final ClusterSim.Plan BOTH = plan(
                left -> left.stream().noneMatch(QuorumRuns::isOnQuorum) || SURVIVAL.mayStall(left),
                new RingFactory(),
                new QuorumFactory());

        static final SimulationLevel PROTOCOLS = new SimulationLevel.Whole(BOTH);
        static final SimulationLevel TRANSPORTS =
                new SimulationLevel.Whole(BOTH.withExtraTransport(TransportMigrationSchedules.OTHER));
        static final SimulationLevel GUARDED = new SimulationLevel.Whole(
                BOTH.withExtraTransport(TransportMigrationSchedules.OTHER).with(encrypted()));

        /** Whole nodes that begin on the quorum protocol, and may continue on the ring. */
        static final SimulationLevel FORCED = new SimulationLevel.Whole(plan(
                left -> left.stream().noneMatch(QuorumRuns::isOnQuorum) || SURVIVAL.mayStall(left),
                new QuorumFactory(),
                new RingFactory()));

        /**
         * The plan for durable groups, with frequent checkpoints. All nodes restart in the end, so no stall is
         * accepted.
         */
        private static final ClusterSim.Plan KEPT = new ClusterSim.Plan(
                List.of(new QuorumFactory()),
                List.of(new ControlFactory()),
                Map.of("storage.log.bytes", "16384", "storage.segment.bytes", "8192"),
                Optional.of(left -> false),
                true);

        static final SimulationLevel DURABLE = new SimulationLevel.Whole(KEPT);
        static final SimulationLevel DURABLE_SEEDS = new SimulationLevel.Whole(KEPT.with(SeedLists.PARTIAL));
        static final SimulationLevel DURABLE_TRANSPORTS =
                new SimulationLevel.Whole(KEPT.withExtraTransport(TransportMigrationSchedules.OTHER));

        static final SimulationLevel CONTRADICTORY_SEEDS = new SimulationLevel.Whole(
                plan(left -> false, new QuorumFactory()).with(SeedLists.CONTRADICTORY));
        static final SimulationLevel DURABLE_CONTRADICTORY_SEEDS =
                new SimulationLevel.Whole(KEPT.with(SeedLists.CONTRADICTORY));

        private static ClusterSim.Plan plan(SurvivalPolicy survival, ProtocolFactory... protocols) {
            return new ClusterSim.Plan(
                    List.of(protocols), List.of(new ControlFactory()), Map.of(), Optional.of(survival));
        }
    }

    /** Runs a schedule on whole nodes that have both protocols and start with the quorum protocol. */
    public static SimResult whole(Schedule schedule) {
        return Levels.FORCED.run(schedule);
    }

    /** Runs a schedule on whole nodes with logs on disk. */
    public static SimResult kept(Schedule schedule) {
        return Levels.DURABLE.run(schedule.settings(Map.of("storage", "durable")));
    }

    private final SimulationLevel level;
    private final LongFunction<Schedule> schedules;

    QuorumRuns(SimulationLevel level, LongFunction<Schedule> schedules) {
        this.level = level;
        this.schedules = schedules;
    }

    @Override
    public SimResult run(long seed) {
        return level.run(schedules.apply(seed));
    }

    /** Runs the schedule of this seed on whole nodes, with the given application at each node. */
    SimResult run(long seed, Application application) {
        return ClusterSim.runOnce(
                ((SimulationLevel.Whole) level).plan(), schedules.apply(seed), Trace.none(), application);
    }

    @Override
    public SimResult trace(long seed, int lines) {
        return level.trace(schedules.apply(seed), lines);
    }

    @Override
    public String replayCommand(long seed) {
        return Runs.replayCommand(" -Dconsort.protocol=quorum -Dconsort.level=" + name(), seed);
    }

    /**
     * Returns random protocol settings: windows and timeouts of various sizes, and sometimes a log so short that slow
     * members have to leave.
     */
    private static Map<String, String> settings(SeededRandom random) {
        Map<String, String> settings = new HashMap<>();
        if (random.chance(0.5)) {
            settings.put("window.bytes", String.valueOf(random.between(4_096, 1 << 18)));
            settings.put("election.timeout.ms", String.valueOf(random.between(150, 1_000)));
        }
        if (random.chance(0.2)) {
            settings.put("log.bytes", "65536");
        }
        return settings;
    }

    /**
     * Returns the random schedule of this seed, replacing the policy {@code last-survivor}, which the quorum protocol
     * rejects, with {@code majority}.
     */
    private static Schedule drawn(long seed) {
        Schedule any = RandomSchedules.of(seed);
        return any.policy() == View.Policy.LAST_SURVIVOR ? any.policy(View.Policy.MAJORITY) : any;
    }

    private static Schedule schedule(long seed) {
        return drawn(seed).settings(settings(new SeededRandom(seed + 1)));
    }

    private static Schedule sparse(Schedule busy) {
        long restMillis = 1_000;
        long gapMicros = 800_000L * busy.members();
        return busy.load(new Schedule.Load(
                        busy.load().millis() + 2 * restMillis,
                        gapMicros,
                        busy.load().bytes(),
                        1,
                        gapMicros))
                .faults(busy.faults().stream()
                        .map(timed -> Schedule.at(timed.atMillis() + restMillis, timed.fault()))
                        .toArray(Schedule.Timed[]::new));
    }

    private static Schedule changingProtocols(long seed) {
        Schedule schedule = drawn(seed);
        SeededRandom random = new SeededRandom(seed + 2);
        List<Schedule.Timed> changes = new ArrayList<>();
        for (long left = random.between(1, 6); left > 0; left--) {
            String who = RandomSchedules.name(random.below(schedule.members()));
            ProtocolStack stack =
                    new ProtocolStack(random.chance(0.6) ? QuorumFactory.TYPE : RingFactory.TYPE, Map.of());
            changes.add(Schedule.at(random.between(0, schedule.load().millis()), new Fault.ChangeStack(who, stack)));
        }
        return schedule.withExtraFaults(changes);
    }

    private static Schedule forced(Schedule schedule, List<ProtocolStack> to) {
        SeededRandom random = new SeededRandom(schedule.seed() + 4);
        List<Schedule.Timed> forces = new ArrayList<>();
        for (long left = random.between(1, 3); left > 0; left--) {
            String who = RandomSchedules.name(random.below(schedule.members()));
            ProtocolStack stack = to.get(random.below(to.size()));
            Force how = random.chance(0.8) ? Force.IF_BLOCKED : Force.EVEN_IF_ORDERING;
            forces.add(Schedule.at(random.between(0, schedule.load().millis()), new Fault.Force(who, stack, how)));
        }
        return schedule.withExtraFaults(forces);
    }

    private static boolean isOnQuorum(SurvivalPolicy.Left member) {
        return member.statistics().has("quorum.voters");
    }

    private static Map<String, String> encrypted() {
        try {
            // A temporary file is readable only by its owner, as a secrets file must be.
            Path secrets = Files.createTempFile("consort-secrets", ".txt");
            secrets.toFile().deleteOnExit();
            Files.writeString(secrets, "one = " + "1".repeat(40));
            return Map.of("security", "encrypted", "security.secrets", secrets.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
