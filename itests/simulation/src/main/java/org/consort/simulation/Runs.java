package org.consort.simulation;

import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;

/** A family of seeded simulation runs for one protocol, at one {@code SimulationLevel}. */
public interface Runs {

    /** Runs the schedule of this seed. If the run fails, the result includes a trace. */
    SimResult run(long seed);

    /** Runs the schedule of a seed and keeps this many lines of the trace. */
    SimResult trace(long seed, int lines);

    /** Returns the command that reproduces the run with this seed. */
    String replayCommand(long seed);

    /**
     * Returns the command that reproduces a run.
     *
     * @param options the system properties that select the kind of run in {@code ReplayTest}, each preceded by a space
     */
    static String replayCommand(String options, long seed) {
        return "mvn -q -B -pl itests/simulation -am test -Dsurefire.failIfNoSpecifiedTests=false -Dtest=ReplayTest"
                + options + " -Dconsort.seed=" + seed;
    }

    /**
     * Runs the schedule of this seed and asserts that it passes. The failure message contains everything needed to
     * reproduce the run.
     *
     * @throws AssertionError if a property is violated
     */
    default void pass(long seed) {
        run(seed).orThrow(replayCommand(seed));
    }

    /**
     * Returns a copy of the schedule in which members also perform linearizable reads, at a rate that depends on the
     * seed.
     */
    static Schedule reading(Schedule schedule) {
        SeededRandom random = new SeededRandom(schedule.seed() + 3);
        return schedule.load(schedule.load().reading(random.between(3_000, 30_000)));
    }

    /**
     * Looks up a kind of run by name.
     *
     * @param protocol the protocol's type, {@code ring} or {@code quorum}
     * @param level the name of a constant of the protocol's enum of runs, such as {@code BARE} or {@code WORLD}
     */
    static Runs of(String protocol, String level) {
        return switch (protocol) {
            case "ring" -> RingRuns.valueOf(level);
            case "quorum" -> QuorumRuns.valueOf(level);
            default ->
                throw new IllegalArgumentException("no runs of protocol '" + protocol + "'; there are: ring, quorum");
        };
    }
}
