package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/**
 * Generates fault schedules in which all machines of a group except one lose power, one after another. The surviving
 * member is often cut off beforehand, so the other members may have continued without it.
 */
final class PowerLossSchedules {

    private static final long OUTAGE_MILLIS = 900;
    private static final long SUSPICION_MILLIS = 250;

    private PowerLossSchedules() {}

    static Schedule of(long seed) {
        SeededRandom random = new SeededRandom(seed ^ 0x90E5);
        int members = random.chance(0.6) ? 3 : (int) random.between(2, 5);
        List<Schedule.Timed> faults = new ArrayList<>();
        int rounds = (int) random.between(1, 2);
        long at = random.between(200, 600);
        for (int i = 0; i < rounds; i++) {
            String last = RandomSchedules.name(random.below(members));
            if (random.chance(0.7)) {
                faults.add(Schedule.at(at, new Fault.Split(Set.of(last), random.between(100, OUTAGE_MILLIS))));
            }
            // Often the machines lose power almost simultaneously, at about the time when they exclude the member that
            // is cut off.
            boolean together = random.chance(0.6);
            long diskMicros = random.chance(0.5) ? random.between(10_000, 80_000) : 0;
            long from = together ? random.between(SUSPICION_MILLIS, SUSPICION_MILLIS + 300) : 0;
            long until = together ? from + random.between(0, 12) : OUTAGE_MILLIS;
            for (int k = 0; k < members; k++) {
                String who = RandomSchedules.name(k);
                if (!who.equals(last)) {
                    long when = at + random.between(from, until);
                    faults.add(Schedule.at(at, new Fault.DiskSlow(who, diskMicros, OUTAGE_MILLIS)));
                    faults.add(Schedule.at(
                            when, new Fault.Kill(who, true, Fault.DiskFate.KEPT, random.between(1, 1_500))));
                }
            }
            at += random.between(1_000, 4_000);
        }
        Schedule.Load load = new Schedule.Load(at + 1_000, random.between(3_000, 20_000), 150, 0.9);
        return Schedule.quiet(seed, members).load(load).withExtraFaults(faults);
    }
}
