package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.consort.View;

/**
 * The complete input of a run.
 *
 * @param seed determines everything that is random, in particular delays
 * @param members the number of initial nodes, named {@code a}, {@code b} and so on
 * @param policy the group's policy
 * @param settings the protocol's settings
 * @param conditions how the network behaves without faults
 * @param load the requests that the nodes generate
 * @param faults the faults and their times
 */
public record Schedule(
        long seed,
        int members,
        View.Policy policy,
        Map<String, String> settings,
        NetworkConditions conditions,
        Load load,
        List<Timed> faults) {

    /** A fault and its time, in milliseconds from the start. */
    public record Timed(long atMillis, Fault fault) {}

    /** Pairs a fault with its time, in milliseconds from the start. */
    public static Timed at(long millis, Fault fault) {
        return new Timed(millis, fault);
    }

    /**
     * The requests that every node generates while it is a member.
     *
     * @param millis how long the load lasts
     * @param gapMicros the average time between two submissions of one node
     * @param bytes the size of the largest payload
     * @param atomicShare the fraction of submissions at the level ATOMIC; the rest are BEST_EFFORT or RELIABLE
     * @param readGapMicros the average time between two reads of one node; 0 if the nodes do not read
     */
    public record Load(long millis, long gapMicros, int bytes, double atomicShare, long readGapMicros) {

        /** Creates a load that only submits messages, and performs no reads. */
        public Load(long millis, long gapMicros, int bytes, double atomicShare) {
            this(millis, gapMicros, bytes, atomicShare, 0);
        }

        /** Returns a copy of this load that also performs reads, with the given average interval between them. */
        public Load reading(long everyMicros) {
            return new Load(millis, gapMicros, bytes, atomicShare, everyMicros);
        }
    }

    /** Makes immutable copies of the settings and the faults. */
    public Schedule {
        settings = Map.copyOf(settings);
        faults = List.copyOf(faults);
    }

    /** Returns a schedule with a light load, a good network and no faults. */
    public static Schedule quiet(long seed, int members) {
        return new Schedule(
                seed,
                members,
                View.Policy.MAJORITY,
                Map.of(),
                NetworkConditions.fair(),
                new Load(400, 10_000, 100, 0.8),
                List.of());
    }

    /** Returns a copy with other protocol settings. */
    public Schedule settings(Map<String, String> others) {
        return new Schedule(seed, members, policy, others, conditions, load, faults);
    }

    /** Returns a copy with another policy. */
    public Schedule policy(View.Policy other) {
        return new Schedule(seed, members, other, settings, conditions, load, faults);
    }

    /** Returns a copy with another load. */
    public Schedule load(Load other) {
        return new Schedule(seed, members, policy, settings, conditions, other, faults);
    }

    /** Returns a copy whose faults are replaced by the given faults. */
    public Schedule faults(Timed... others) {
        return new Schedule(seed, members, policy, settings, conditions, load, List.of(others));
    }

    /** Returns a copy with these additional faults. */
    public Schedule withExtraFaults(List<Timed> more) {
        List<Timed> all = new ArrayList<>(faults);
        all.addAll(more);
        all.sort(Comparator.comparingLong(Timed::atMillis));
        return new Schedule(seed, members, policy, settings, conditions, load, all);
    }

    /** Returns true if this schedule allows both sides of a partition to continue on separate timelines. */
    public boolean divergent() {
        return faults.stream().anyMatch(t -> t.fault() instanceof Fault.Force)
                || policy == View.Policy.LAST_SURVIVOR && !faults.stream().allMatch(t -> isHarmless(t.fault()));
    }

    private static boolean isHarmless(Fault fault) {
        return fault instanceof Fault.Crash
                || fault instanceof Fault.ChangeStack
                || fault instanceof Fault.StaleEvidence
                || fault instanceof Fault.Replace
                || fault instanceof Fault.Join
                || fault instanceof Fault.Leave;
    }
}
