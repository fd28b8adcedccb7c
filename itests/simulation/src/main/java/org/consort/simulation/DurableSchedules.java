package org.consort.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;

/**
 * Generates fault schedules for durable groups: all processes are killed at once, repeatedly, and disks fail in various
 * ways.
 */
final class DurableSchedules {

    private static final long SETTLED_MILLIS = 5_000;

    private final SeededRandom random;
    private final int members;
    private final long spanMillis;
    private final List<Schedule.Timed> faults = new ArrayList<>();

    private DurableSchedules(long seed) {
        random = new SeededRandom(seed ^ 0xD15C);
        members = random.chance(0.6) ? 3 : (int) random.between(1, 5);
        spanMillis = random.between(300, 900);
    }

    static Schedule of(long seed) {
        return new DurableSchedules(seed).draw(seed, true);
    }

    /**
     * Returns a schedule that also has fsyncs of up to 2 s, snapshots that take up to a minute, disks that hang, and
     * crashes during stack changes.
     */
    static Schedule slow(long seed) {
        DurableSchedules drawn = new DurableSchedules(seed);
        drawn.addSlowFaults();
        return drawn.draw(seed, false);
    }

    private void addSlowFaults() {
        for (long more = random.between(1, 4); more > 0; more--) {
            long millis = random.between(1, 8_000) >> random.below(5);
            add(
                    random.between(0, spanMillis),
                    switch (random.below(3)) {
                        case 0 -> new Fault.DiskHangs(name(), millis);
                        case 1 -> new Fault.DiskSlow(name(), random.between(1, 2_000_000) >> random.below(6), millis);
                        default ->
                            new Fault.SnapshotsSlow(name(), random.between(1, 60_000) >> random.below(9), millis);
                    });
        }
        for (long more = random.between(0, 3); more > 0; more--) {
            long at = random.between(0, 2 * spanMillis);
            add(
                    at,
                    new Fault.ChangeStack(
                            name(),
                            new ProtocolStack("quorum", settings()).with("log.bytes", String.valueOf(65_536 + more))));
            add(
                    at + random.between(0, 60),
                    random.chance(0.4)
                            ? new Fault.KillAll(random.chance(0.5), 200)
                            : new Fault.Crash(name(), random.chance(0.5), random.between(1, 400)));
        }
    }

    private Schedule draw(long seed, boolean mayLoseDisk) {
        NetworkConditions conditions = random.chance(0.5) ? NetworkConditions.fair() : NetworkConditions.any(random);
        long gapMicros = random.between(3_000, 20_000);
        Schedule.Load load = new Schedule.Load(spanMillis, gapMicros, random.chance(0.2) ? 3_000 : 150, 0.9);
        for (long kills = random.between(1, 3); kills > 0; kills--) {
            add(random.between(20, spanMillis), new Fault.KillAll(random.chance(0.5), random.between(1, 400)));
        }
        boolean flips = mayLoseDisk && members >= 3 && random.chance(0.2);
        for (long more = flips ? 0 : random.between(0, 4); more > 0; more--) {
            add(random.between(5, spanMillis), other());
        }
        if (flips) {
            // A group of three tolerates the loss of only one disk, so corrupt the disk after the group has recovered
            // from all other faults.
            add(spanMillis + SETTLED_MILLIS, new Fault.DiskFlips(name(), random.between(1, 200)));
        }
        faults.sort(Comparator.comparingLong(Schedule.Timed::atMillis));
        View.Policy policy = random.chance(0.8) ? View.Policy.MAJORITY : View.Policy.STATIC;
        return new Schedule(seed, members, policy, settings(), conditions, load, faults);
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>();
        settings.put("storage", "durable");
        if (random.chance(0.5)) {
            settings.put("window.bytes", String.valueOf(random.between(4_096, 1 << 18)));
            settings.put("election.timeout.ms", String.valueOf(random.between(150, 700)));
        }
        return settings;
    }

    private void add(long at, Fault fault) {
        faults.add(Schedule.at(at, fault));
    }

    private Fault other() {
        String who = name();
        switch (random.below(8)) {
            case 0, 1:
                return new Fault.Crash(who, random.chance(0.7), random.between(1, 400));
            case 2:
                return new Fault.CrashAtSend(who, random.between(1, 40), random.chance(0.5), random.chance(0.7));
            case 3:
                return new Fault.DiskFull(who, random.between(5, 400));
            case 4:
                return new Fault.DiskSlow(who, random.between(500, 40_000), random.between(20, 400));
            case 5:
                return new Fault.DiskFails(who, (int) random.between(1, 3));
            case 6:
                return new Fault.Split(Set.of(who), random.between(50, 600));
            default:
                return new Fault.Pause(who, random.between(1, 600));
        }
    }

    private String name() {
        return RandomSchedules.name(random.below(members));
    }
}
