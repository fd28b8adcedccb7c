package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.ProtocolStack;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/** Adds migrations between two transports to a fault schedule, and closes ports that the group no longer uses. */
final class TransportMigrationSchedules {

    /** The second transport, on which no group is bootstrapped. */
    static final String OTHER = "moon";

    private static final String FIRST = "sim";

    private TransportMigrationSchedules() {}

    /**
     * Returns a copy of the schedule in which most stack changes also name a transport, which may be the group's
     * current transport. Some changes are followed by stale crash evidence.
     */
    static Schedule in(Schedule schedule) {
        SeededRandom random = new SeededRandom(schedule.seed() + 3);
        List<Schedule.Timed> faults = schedule.faults().stream()
                .map(timed -> timed.fault() instanceof Fault.ChangeStack change
                        ? Schedule.at(timed.atMillis(), new Fault.ChangeStack(change.who(), over(change, random)))
                        : timed)
                .toList();
        List<Schedule.Timed> stale = new ArrayList<>();
        for (Schedule.Timed timed : faults) {
            if (timed.fault() instanceof Fault.ChangeStack change && random.chance(0.5)) {
                String whom = RandomSchedules.name(random.below(schedule.members()));
                long at = timed.atMillis() + random.between(10, 150);
                stale.add(Schedule.at(at, new Fault.StaleEvidence(change.who(), whom)));
            }
        }
        return schedule.faults(faults.toArray(new Schedule.Timed[0])).withExtraFaults(stale);
    }

    private static ProtocolStack over(Fault.ChangeStack change, SeededRandom random) {
        return random.chance(0.8) ? change.stack().over(random.chance(0.6) ? OTHER : FIRST) : change.stack();
    }

    /**
     * Adds transport migrations to a schedule that has no stack changes. The group keeps the given protocol. Some
     * migrations happen just before another fault, such as the death of all processes.
     */
    static Schedule with(String protocol, Schedule schedule) {
        SeededRandom random = new SeededRandom(schedule.seed() + 4);
        Map<String, String> settings = schedule.settings();
        List<Schedule.Timed> moves = new ArrayList<>();
        for (long left = random.between(1, 4); left > 0; left--) {
            String who = RandomSchedules.name(random.below(schedule.members()));
            long at = schedule.faults().isEmpty() || random.chance(0.4)
                    ? random.between(0, schedule.load().millis())
                    : Math.max(0, random.pick(schedule.faults()).atMillis() - random.between(0, 60));
            moves.add(Schedule.at(at, new Fault.ChangeStack(who, new ProtocolStack(protocol, settings))));
        }
        return in(schedule.withExtraFaults(moves));
    }
}
