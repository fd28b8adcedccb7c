package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The simulated operator rolls out releases of a service, between other tasks and with faults; see
 * {@link ReleaseRules}.
 */
class ServiceReleasesTest {

    private static final int MAX_SEEDS = 200;

    @FixedSeeds(200)
    @Tag("full")
    void acknowledged_results_stay_valid_across_releases(Seeds.Chunk seeds) {
        Map<String, Integer> counts = new TreeMap<>();
        seeds.forEach(seed -> OperatorRun.runWithService(seed, ReleaseFlaw.NONE)
                .forEach((situation, count) -> counts.merge(situation, count, Integer::sum)));

        System.out.println("releases " + seeds + ": " + counts);
        long runs = seeds.last() - seeds.first() + 1;
        assertTrue(counts.get("acknowledged calls") > 50 * runs && counts.get("reads") > 10 * runs, counts.toString());
    }

    @Test
    void acknowledged_results_stay_valid_across_rollouts_of_service_releases_with_fresh_seeds() {
        Seeds.fresh("ServiceReleasesTest", 15).forEach(seed -> OperatorRun.runWithService(seed, ReleaseFlaw.NONE));
    }

    @FixedSeeds(40)
    void node_warns_before_a_business_rule_outside_the_release_fingerprint_changes_a_result(Seeds.Chunk seeds) {
        seeds.forEach(seed -> {
            try {
                OperatorRun.runWithService(seed, ReleaseFlaw.HIDDEN_RULE);
            } catch (AssertionError e) {
                if (!e.getMessage().startsWith("seed " + seed + ": Warned: ")) {
                    throw e;
                }
            }
        });
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({
        "MIXED_RELEASES, True, 1",
        "HIDDEN_RULE, Warned, 1",
        "REPLAY, Once, 1",
        "UNCHECKED_REPLAY, True, 1",
        "STALE_READS, True, 110"
    })
    void checker_detects_each_bug_planted_in_the_rollout_of_service_releases(
            ReleaseFlaw flaw, String rule, long firstSeed) {
        for (long seed = firstSeed; seed <= MAX_SEEDS; seed++) {
            try {
                OperatorRun.runWithService(seed, flaw);
            } catch (AssertionError e) {
                if (e.getMessage().startsWith("seed " + seed + ": " + rule + ": ")) {
                    System.out.println(flaw + " is caught with seed " + seed);
                    return;
                }
            }
        }
        throw new AssertionError(rule + " does not catch " + flaw);
    }
}
