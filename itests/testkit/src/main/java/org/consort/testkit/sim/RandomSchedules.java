package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.View;

/**
 * Generates a random schedule from a seed. The seed determines the number of members, the policy, the network
 * conditions, the load and the faults.
 */
public final class RandomSchedules {

    private static final int MAX_MEMBERS = 7;
    private static final int LETTERS = 26;

    private final SeededRandom random;
    private final List<String> names = new ArrayList<>();
    private final List<Schedule.Timed> faults = new ArrayList<>();
    private final long spanMillis;

    private RandomSchedules(long seed) {
        random = new SeededRandom(seed);
        spanMillis = random.between(600, 2_000);
    }

    /** Returns the schedule of this seed, without any protocol settings. */
    public static Schedule of(long seed) {
        RandomSchedules schedules = new RandomSchedules(seed);
        return schedules.draw(seed, schedules.random.chance(0.5) ? 3 : (int) schedules.random.between(1, MAX_MEMBERS));
    }

    /** Like {@link #of}, but with 9 to 64 members. Each member submits less, so that a run does not take too long. */
    public static Schedule ofLargeGroup(long seed) {
        RandomSchedules schedules = new RandomSchedules(seed);
        int members = (int) schedules.random.between(9, schedules.random.chance(0.5) ? 16 : 64);
        Schedule drawn = schedules.draw(seed, members);
        Schedule.Load load = drawn.load();
        return drawn.load(
                new Schedule.Load(load.millis(), (load.gapMicros() + 10_000) * members, 200, load.atomicShare()));
    }

    /** Returns the name of the n-th node, counting from 0: a to z, then aa, ab and so on. */
    public static String name(int n) {
        return (n < LETTERS ? "" : name(n / LETTERS - 1)) + (char) ('a' + n % LETTERS);
    }

    private Schedule draw(long seed, int members) {
        for (int i = 0; i < members; i++) {
            names.add(name(i));
        }
        View.Policy policy = random.chance(0.6) ? View.Policy.MAJORITY : random.pick(List.of(View.Policy.values()));
        NetworkConditions conditions = NetworkConditions.any(random);
        long gapMicros = random.between(2_000, 30_000);
        Schedule.Load load = new Schedule.Load(
                spanMillis, gapMicros, random.chance(0.2) ? 5_000 : 200, random.chance(0.5) ? 1 : 0.6);
        long count = random.chance(0.1) ? 0 : random.between(1, 7);
        for (int i = 0; i < count; i++) {
            add(random.between(5, spanMillis));
        }
        faults.sort(Comparator.comparingLong(Schedule.Timed::atMillis));
        return new Schedule(seed, members, policy, Map.of(), conditions, load, faults);
    }

    private void add(long at) {
        put(at, drawFault());
        if (random.chance(0.3)) {
            // Add a second fault while the group is still handling the first, because cascading faults are the hard
            // cases.
            put(at + random.between(0, 60), drawFault());
        }
    }

    private void put(long at, Fault fault) {
        faults.add(Schedule.at(at, fault));
    }

    private Fault drawFault() {
        String who = random.pick(names);
        String other = random.pick(names);
        switch (random.below(14)) {
            case 0, 1:
                return new Fault.Crash(who, random.chance(0.7), random.chance(0.6) ? random.between(1, 800) : -1);
            case 2:
                return new Fault.CrashAtSend(who, random.between(1, 40), random.chance(0.5), random.chance(0.7));
            case 3, 4:
                return new Fault.Pause(who, random.chance(0.5) ? random.between(1, 100) : random.between(200, 1_500));
            case 5:
                return new Fault.Slow(who, random.between(100, 5_000), random.between(50, 800));
            case 6:
                return who.equals(other) ? new Fault.Break(who, name(0)) : new Fault.Cut(who, other, outage());
            case 7, 8:
                return new Fault.Split(side(), outage());
            case 9:
                return new Fault.Break(who, other);
            case 10:
                return new Fault.Full(who, other, (int) random.between(1, 3), random.between(50, 800));
            case 11:
                return new Fault.FalseSuspicion(who, other, random.between(1, 600));
            case 12:
                return random.chance(0.3) ? new Fault.Leave(who) : new Fault.ClockJump(who, random.between(1, 3_000));
            default:
                return joiner();
        }
    }

    private Fault joiner() {
        if (names.size() != MAX_MEMBERS + 1) {
            names.add(name(names.size()));
        }
        return new Fault.Join(names.get(names.size() - 1));
    }

    private long outage() {
        return random.chance(0.3) ? random.between(1, 100) : random.between(150, 1_500);
    }

    private Set<String> side() {
        Set<String> side = new HashSet<>();
        for (String name : names) {
            if (random.chance(0.5)) {
                side.add(name);
            }
        }
        return side;
    }
}
