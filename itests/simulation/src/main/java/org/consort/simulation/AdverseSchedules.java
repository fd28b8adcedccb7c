package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/**
 * Generates fault schedules for an adverse environment: firewalls that forge connection refusals, links with little
 * bandwidth, small disks, a second process on the same data directory, and crashes of the members that hold the last
 * copies of the state.
 */
final class AdverseSchedules {

    private AdverseSchedules() {}

    /** Returns the schedule of this seed for a durable group. */
    static Schedule onDisk(long seed) {
        return inMemory(seed).settings(Map.of("storage", "durable"));
    }

    /** Returns the schedule of this seed for a group that keeps its state in memory. */
    static Schedule inMemory(long seed) {
        SeededRandom random = new SeededRandom(seed ^ 0x2718);
        int members = (int) random.between(3, 5);
        List<Schedule.Timed> faults = new ArrayList<>();
        long at = random.between(0, 300);
        for (long rounds = random.between(1, 3); rounds > 0; rounds--) {
            long outage = random.between(50, 1_200);
            for (int i = 0; i < members; i++) {
                for (Fault fault : faultsOf(RandomSchedules.name(i), outage, random)) {
                    faults.add(Schedule.at(at + random.between(0, 30), fault));
                }
            }
            long restart = random.between(1, 1_000);
            Fault kill = random.chance(0.5)
                    ? new Fault.CrashLastCopies(random.chance(0.5), random.between(0, 100), restart)
                    : new Fault.CrashMinority(random.chance(0.5), Fault.DiskFate.KEPT, restart);
            faults.add(Schedule.at(at + random.between(0, outage + 200), kill));
            at += outage + random.between(300, 1_500);
        }
        return Schedule.quiet(seed, members)
                .load(new Schedule.Load(at, random.between(8_000, 30_000), random.chance(0.3) ? 2_000 : 150, 0.9))
                .withExtraFaults(faults);
    }

    private static List<Fault> faultsOf(String who, long millis, SeededRandom random) {
        List<Fault> faults = new ArrayList<>();
        if (random.chance(0.4)) {
            faults.add(random.chance(0.6) ? new Fault.Firewall(who, millis) : new Fault.Split(Set.of(who), millis));
        }
        if (random.chance(0.15)) {
            faults.add(new Fault.Throttle(who, random.between(20_000, 400_000), 2 * millis));
        }
        if (random.chance(0.15)) {
            faults.add(new Fault.DiskSmall(who, random.between(60_000, 400_000)));
        }
        if (random.chance(0.1)) {
            faults.add(new Fault.SecondProcess(who, 2 * millis));
        }
        if (random.chance(0.1)) {
            faults.add(new Fault.ClockSetBack(who, random.between(1, 100_000)));
        }
        return faults;
    }
}
