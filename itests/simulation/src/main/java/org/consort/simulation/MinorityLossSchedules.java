package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.View;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/**
 * Generates fault schedules in which a minority of the members crashes repeatedly at the worst moment: while a
 * partition heals, while other members are still receiving the group's state, or without any other fault. Links can be
 * slow, disks can be full, empty or copied, and clocks can be set back. The group must not lose any data.
 */
final class MinorityLossSchedules {

    private static final long SETTLED_MILLIS = 5_000;
    private static final long SLOWEST_MILLIS = 12;

    private MinorityLossSchedules() {}

    /** Returns the schedule of this seed for a group that keeps its state in memory. */
    static Schedule inMemory(long seed) {
        return of(seed, false);
    }

    /**
     * Returns the schedule of this seed for a durable group. Disks are lost only while the group is complete. If disks
     * were lost as a partition heals, the group could lose more voters than it tolerates, because the member that was
     * cut off is losing its vote at the same time.
     */
    static Schedule onDisk(long seed) {
        return of(seed, true).settings(Map.of("storage", "durable"));
    }

    private static Schedule of(long seed, boolean isOnDisk) {
        SeededRandom random = new SeededRandom(seed ^ 0x3141);
        int members = random.chance(0.5) ? 3 : (int) random.between(3, 6);
        List<Schedule.Timed> faults = new ArrayList<>();
        boolean losesDisks = random.chance(0.5);
        boolean isComplete = isOnDisk && losesDisks;
        long at = isComplete ? SETTLED_MILLIS : random.between(0, random.chance(0.4) ? 20 : 500);
        for (long rounds = random.between(1, 3); rounds > 0; rounds--) {
            long outage = isComplete || random.chance(0.3) ? 0 : random.between(50, 1_500);
            for (int i = outage == 0 ? members : 0; i < members; i++) {
                // Often all links are cut, as when a switch restarts.
                if (random.chance(0.6)) {
                    long until = outage + random.between(0, 40);
                    faults.add(Schedule.at(at, new Fault.Split(Set.of(RandomSchedules.name(i)), until)));
                }
            }
            String who = RandomSchedules.name(random.below(members));
            if (!isComplete && random.chance(0.3)) {
                faults.add(Schedule.at(at, new Fault.DiskFull(who, random.between(50, 800))));
            }
            if (random.chance(0.3)) {
                faults.add(Schedule.at(at, new Fault.ClockSetBack(who, random.between(1, 100_000))));
            }
            long when = at + outage + (random.chance(0.5) ? random.between(0, 60) : random.between(0, 1_000));
            Fault.DiskFate disk = losesDisks ? random.pick(List.of(Fault.DiskFate.values())) : Fault.DiskFate.KEPT;
            faults.add(Schedule.at(when, new Fault.CrashMinority(random.chance(0.5), disk, random.between(1, 1_500))));
            at = when + (isComplete ? SETTLED_MILLIS : random.between(100, 2_500));
        }
        Schedule.Load load =
                new Schedule.Load(at, random.between(3_000, 20_000), random.chance(0.2) ? 3_000 : 150, 0.9);
        return new Schedule(seed, members, View.Policy.MAJORITY, Map.of(), conditions(random), load, List.of())
                .withExtraFaults(faults);
    }

    private static NetworkConditions conditions(SeededRandom random) {
        if (random.chance(0.7)) {
            return random.chance(0.5) ? NetworkConditions.fair() : NetworkConditions.any(random);
        }
        long least = random.between(1, SLOWEST_MILLIS) * 1_000_000;
        return new NetworkConditions(least, 2 * least, 0, 0, (int) random.between(4, 64));
    }
}
