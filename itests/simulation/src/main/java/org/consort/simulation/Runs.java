package org.consort.simulation;

import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimResult;

/** Runs of one protocol by seed, at one level. */
public interface Runs {

    /** Runs the schedule of a seed; a run that fails is traced. */
    SimResult run(long seed);

    /** Runs the schedule of a seed and keeps this many lines of the trace. */
    SimResult trace(long seed, int lines);

    /** The command that reproduces this run. */
    String replayCommand(long seed);

    /**
     * The command that reproduces a run.
     *
     * @param options which runs: properties for {@code ReplayTest} with a blank before each
     */
    static String replayCommand(String options, long seed) {
        return "mvn -q -B -pl itests/simulation -am test -Dsurefire.failIfNoSpecifiedTests=false -Dtest=ReplayTest"
                + options + " -Dconsort.seed=" + seed;
    }

    /**
     * Fails with everything that is needed to reproduce it.
     *
     * @throws AssertionError if a property is violated
     */
    default void pass(long seed) {
        run(seed).orThrow(replayCommand(seed));
    }

    /** A schedule whose members read occasionally, some of them often. */
    static Schedule reading(Schedule schedule) {
        SeededRandom random = new SeededRandom(schedule.seed() + 3);
        return schedule.load(schedule.load().reading(random.between(3_000, 30_000)));
    }

    /**
     * The runs of a protocol.
     *
     * @param protocol its type
     * @param level {@code BARE}, {@code WORLD} or another of its constants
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
