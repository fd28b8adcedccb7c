package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/**
 * Adds in-place updates of modules to a fault schedule. Some updates are timed to coincide with the schedule's other
 * faults.
 */
final class BundleUpdateSchedules {

    private static final long SOON_MILLIS = 15;
    /**
     * The duration of an overlong update, which exceeds the time for which a simulated group waits for the module to
     * return.
     */
    private static final long LONG_MILLIS = 2_500;

    private BundleUpdateSchedules() {}

    static Schedule in(Schedule schedule, Fault.Part... parts) {
        SeededRandom random = new SeededRandom(schedule.seed() + 3);
        List<Fault.Part> of = List.of(parts.length == 0 ? Fault.Part.values() : parts);
        List<Schedule.Timed> more = new ArrayList<>();
        for (long left = random.between(1, 5); left > 0; left--) {
            String who = RandomSchedules.name(random.below(schedule.members()));
            long at = schedule.faults().isEmpty() || random.chance(0.5)
                    ? random.between(0, schedule.load().millis())
                    : Math.max(
                            0, random.pick(schedule.faults()).atMillis() + random.between(-SOON_MILLIS, SOON_MILLIS));
            long away = random.chance(0.1) ? LONG_MILLIS : random.between(1, 150);
            more.add(Schedule.at(at, new Fault.Replace(who, random.pick(of), away)));
        }
        return schedule.withExtraFaults(more);
    }
}
