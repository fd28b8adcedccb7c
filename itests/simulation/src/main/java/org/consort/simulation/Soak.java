package org.consort.simulation;

import java.util.List;
import java.util.Locale;
import org.consort.testkit.sim.SimResult;

/**
 * Runs simulations with new seeds for a given time. Usage: {@code Soak RUNS SECONDS [FIRST_SEED [PROTOCOL]]}, where
 * RUNS is the name of a constant of {@link RingRuns} or {@link QuorumRuns}. Exits with 1 if any run failed.
 */
public final class Soak {

    private static final int REPORT_EVERY = 200;

    private Soak() {}

    /** Runs the soak test. */
    public static void main(String[] arguments) {
        if (arguments.length < 2) {
            System.err.println("usage: Soak RUNS SECONDS [FIRST_SEED [ring|quorum]]; ring " + List.of(RingRuns.values())
                    + ", quorum " + List.of(QuorumRuns.values()));
            System.exit(2);
        }
        Runs runs = Runs.of(arguments.length > 3 ? arguments[3] : "ring", arguments[0].toUpperCase(Locale.ROOT));
        long end = System.nanoTime() + Long.parseLong(arguments[1]) * 1_000_000_000L;
        long first = arguments.length > 2 ? Long.parseLong(arguments[2]) : System.currentTimeMillis() << 10;
        System.exit(soak(runs, end, first) == 0 ? 0 : 1);
    }

    private static long soak(Runs runs, long end, long first) {
        long failed = 0;
        long seed = first;
        for (; System.nanoTime() < end; seed++) {
            SimResult result = runs.run(seed);
            if (result.violation().isPresent()) {
                failed++;
                System.out.println("seed " + seed + ": " + result.violation().get());
                System.out.println("  replay: " + runs.replayCommand(seed));
            }
            if ((seed - first + 1) % REPORT_EVERY == 0) {
                System.out.println((seed - first + 1) + " runs, " + failed + " failed");
            }
        }
        System.out.println(
                "seeds " + first + " to " + (seed - 1) + ": " + (seed - first) + " runs, " + failed + " failed");
        return failed;
    }
}
