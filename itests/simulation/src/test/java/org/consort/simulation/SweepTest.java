package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a fixed mix of schedules in rounds of 100, on one thread, and goes on after a failure. */
@Tag("full")
@Tag("soak")
class SweepTest {
    /** @param count how many schedules of this kind a round has */
    private record Kind(String name, int count, LongConsumer schedule) {}

    private static final List<Kind> ROUND = List.of(
            quorum(QuorumRuns.SPARSE, 54),
            quorum(QuorumRuns.BARE, 4),
            quorum(QuorumRuns.READS, 2),
            ring(RingRuns.BYPASS, 4),
            ring(RingRuns.BARE, 2),
            quorum(QuorumRuns.DURABLE, 3),
            quorum(QuorumRuns.DURABLE_SLOW, 2),
            quorum(QuorumRuns.DURABLE_SEEDS, 2),
            quorum(QuorumRuns.DURABLE_SPARSE, 2),
            quorum(QuorumRuns.DURABLE_TRANSPORTS, 2),
            quorum(QuorumRuns.REPLACED_DURABLE, 2),
            quorum(QuorumRuns.FORCED_DURABLE, 3),
            quorum(QuorumRuns.FORCED, 2),
            quorum(QuorumRuns.PROTOCOLS, 2),
            quorum(QuorumRuns.TRANSPORTS, 1),
            quorum(QuorumRuns.REPLACED, 1),
            quorum(QuorumRuns.POWER_LOSS, 1),
            ring(RingRuns.WORLD, 1),
            ring(RingRuns.STACKS, 2),
            ring(RingRuns.TRANSPORTS, 1),
            ring(RingRuns.REPLACED, 1),
            ring(RingRuns.POWER_LOSS, 1),
            new Kind("StopRun", 3, seed -> StopRun.run(seed, StopRun.Flaw.NONE)),
            new Kind("OperatorRun", 2, OperatorRun::run));

    private static Kind quorum(QuorumRuns runs, int count) {
        return new Kind("quorum " + runs, count, runs::pass);
    }

    private static Kind ring(RingRuns runs, int count) {
        return new Kind("ring " + runs, count, runs::pass);
    }

    @Test
    void all_kinds_of_schedule_pass_with_the_assertions_on() {
        List<String> failures = new ArrayList<>();
        for (long round = Long.getLong("consort.round", 1); round <= Long.getLong("consort.rounds", 1); round++) {
            for (Kind kind : ROUND) {
                for (int i = 0; i < kind.count(); i++) {
                    run(kind, (round - 1) * kind.count() + i + 1, failures);
                }
            }
            System.out.println("round " + round + " is done; " + failures.size() + " schedules have failed");
        }
        assertEquals(List.of(), failures);
    }

    private static void run(Kind kind, long seed, List<String> failures) {
        try {
            kind.schedule().accept(seed);
        } catch (AssertionError | RuntimeException e) {
            failures.add(kind.name() + ", seed " + seed);
            e.printStackTrace(System.out);
        }
    }
}
