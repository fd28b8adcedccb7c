package org.consort.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.ProtocolStack;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;

/** Random faults for the tests of models, in a group of four. */
final class ModelSchedules {

    private static final int MEMBERS = 4;

    private ModelSchedules() {}

    /** Runs a model on simulated nodes that start with the ring protocol. */
    static SimResult run(ModelFactory model, Schedule schedule) {
        return ClusterSim.runOnce(
                new ClusterSim.Plan(
                        List.of(new RingFactory(), new QuorumFactory()),
                        List.of(model),
                        Map.of(),
                        Optional.of(left -> true)),
                schedule,
                Trace.none());
    }

    /** Returns a schedule with load and without faults. */
    static Schedule quiet(long seed, long millis, long gapMicros) {
        return Schedule.quiet(seed, MEMBERS).load(new Schedule.Load(millis, gapMicros, 100, 0.8));
    }

    /** Returns up to six random faults within this time. The first {@code spared} members are never affected. */
    static Schedule.Timed[] faults(long seed, long millis, int spared) {
        SeededRandom random = new SeededRandom(seed);
        List<Schedule.Timed> faults = new ArrayList<>();
        for (long left = random.between(0, 6); left > 0; left--) {
            faults.add(Schedule.at(random.between(50, millis), fault(random, spared)));
        }
        faults.sort(Comparator.comparingLong(Schedule.Timed::atMillis));
        return faults.toArray(new Schedule.Timed[0]);
    }

    private static Fault fault(SeededRandom random, int spared) {
        String who = RandomSchedules.name(spared + random.below(MEMBERS - spared));
        return switch (random.below(7)) {
            case 0 -> new Fault.Crash(who, random.chance(0.5), random.between(100, 800));
            case 1 -> new Fault.Pause(who, random.between(100, 1_200));
            case 2 -> new Fault.Split(Set.of(who), random.between(200, 1_500));
            case 3 -> new Fault.Join(RandomSchedules.name(MEMBERS + random.below(2)));
            case 4 ->
                new Fault.ChangeStack(
                        who, new ProtocolStack(random.chance(0.5) ? RingFactory.TYPE : QuorumFactory.TYPE, Map.of()));
            case 5 -> new Fault.Replace(who, Fault.Part.MODEL, random.between(1, 150));
            default ->
                new Fault.FalseSuspicion(who, RandomSchedules.name(random.below(MEMBERS)), random.between(100, 700));
        };
    }
}
