package org.consort.simulation;

import java.util.ArrayList;
import java.util.HashMap;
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
 * Generates fault schedules in which members are silent for long enough to be bypassed, but usually return before they
 * are suspected. Further faults occur while the ring starts to bypass a member, while the member is absent, and while
 * it catches up.
 */
final class BypassSchedules {

    private static final long SPAN_MILLIS = 2_000;
    private static final long BYPASS_MILLIS = 170;

    private final SeededRandom random;
    private final int members;

    private BypassSchedules(long seed) {
        random = new SeededRandom(seed ^ 0xB19A55);
        members = random.pick(List.of(3, 3, 3, 4, 5, 5, 5, 7));
    }

    static Schedule of(long seed) {
        return new BypassSchedules(seed).draw(seed);
    }

    private Schedule draw(long seed) {
        List<Schedule.Timed> faults = new ArrayList<>();
        for (long left = random.between(1, 4); left > 0; left--) {
            long at = random.between(5, SPAN_MILLIS / 2);
            long millis = random.between(BYPASS_MILLIS - 30, SPAN_MILLIS / 2);
            faults.add(Schedule.at(at, silence(millis)));
            if (random.chance(0.6)) {
                long after = random.pick(List.of(BYPASS_MILLIS, millis, millis + BYPASS_MILLIS, millis / 2));
                faults.add(Schedule.at(at + after + random.between(-15, 40), further()));
            }
        }
        boolean hasOneSurvivor = random.chance(0.15);
        if (hasOneSurvivor) {
            faults.addAll(onlySurvivorIsSilent());
        }
        Schedule.Load load = new Schedule.Load(
                SPAN_MILLIS, random.between(8_000, 60_000), random.chance(0.2) ? 20_000 : 200, 0.7, 50_000);
        View.Policy policy = random.chance(0.8) ? View.Policy.MAJORITY : View.Policy.STATIC;
        Map<String, String> settings = settings(policy);
        if (hasOneSurvivor) {
            // One member may continue alone only if every member holds each stable block.
            settings.computeIfPresent(
                    "resilience", (key, value) -> String.valueOf(Math.max(Integer.parseInt(value), members - 1)));
        }
        return new Schedule(seed, members, policy, settings, NetworkConditions.any(random), load, List.of())
                .withExtraFaults(faults);
    }

    /**
     * Returns faults that crash all members except one. The survivor is paused shortly before the crashes, and may
     * still be bypassed.
     */
    private List<Schedule.Timed> onlySurvivorIsSilent() {
        int survivor = random.below(members);
        long at = random.between(5, SPAN_MILLIS / 2);
        long millis = random.between(BYPASS_MILLIS, SPAN_MILLIS / 4);
        long crashAt = at + millis + random.between(-BYPASS_MILLIS, 2 * BYPASS_MILLIS);
        List<Schedule.Timed> faults = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            String name = RandomSchedules.name(i);
            faults.add(
                    i == survivor
                            ? Schedule.at(at, new Fault.Pause(name, millis))
                            : Schedule.at(crashAt, new Fault.Crash(name, true, -1)));
        }
        return faults;
    }

    private Map<String, String> settings(View.Policy policy) {
        Map<String, String> settings = new HashMap<>(RingRuns.settings(random, policy));
        if (random.chance(0.25)) {
            settings.put("backlog.bytes", String.valueOf(random.between(2_000, 200_000)));
        }
        return settings;
    }

    private Fault silence(long millis) {
        int who = random.below(members);
        String other = RandomSchedules.name((who + 1 + random.below(members - 1)) % members);
        String name = RandomSchedules.name(who);
        return switch (random.below(5)) {
            case 0 -> new Fault.Cut(name, other, millis);
            case 1 -> new Fault.Split(Set.of(name), millis);
            case 2 -> new Fault.Split(Set.of(name, other), millis);
            default -> new Fault.Pause(name, millis);
        };
    }

    private Fault further() {
        String who = RandomSchedules.name(random.below(members));
        String other = RandomSchedules.name(random.below(members));
        return switch (random.below(8)) {
            case 0, 1 -> new Fault.Crash(who, random.chance(0.7), random.chance(0.6) ? random.between(1, 800) : -1);
            case 2 -> new Fault.CrashAtSend(who, random.between(1, 20), random.chance(0.5), random.chance(0.7));
            case 3 -> new Fault.Break(who, other);
            case 4 -> new Fault.FalseSuspicion(who, other, random.between(1, 300));
            case 5 -> random.chance(0.5) ? new Fault.Leave(who) : new Fault.Join(RandomSchedules.name(members));
            default -> silence(random.between(BYPASS_MILLIS, SPAN_MILLIS / 4));
        };
    }
}
