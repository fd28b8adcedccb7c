package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the anomalies that the shared memory's documentation permits do occur, and that the forbidden anomalies do
 * not.
 */
class LitmusTest {

    /** The number of seeds. Some permitted results are too rare to be observed with fewer seeds. */
    private static final long SEEDS = Seeds.scaled(40, 40);

    @Test
    @Tag("full")
    void permitted_memory_ordering_anomalies_are_observed_and_forbidden_ones_never_are() {
        Map<String, Integer> rounds = LitmusModel.counts();
        Map<String, Integer> seen = LitmusModel.counts();
        for (long seed = 1; seed <= SEEDS; seed++) {
            LitmusModel model = new LitmusModel(seed, MemoryFlaw.NONE, rounds, seen);
            MemoryTest.run(model, seed, seed % 2 == 0).orThrow("LitmusTest, seed " + seed);
        }
        List<String> wrong = new ArrayList<>();
        for (Litmus litmus : Litmus.all()) {
            String key = LitmusModel.key(litmus);
            System.out.println("litmus: " + key + ": seen " + seen.get(key) + " times in " + rounds.get(key)
                    + (litmus.permitted() ? ", permitted" : ", forbidden"));
            if (seen.get(key) > 0 != litmus.permitted() || rounds.get(key) < SEEDS / 4) {
                wrong.add(key + " seen " + seen.get(key) + " times in " + rounds.get(key));
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    @Tag("full")
    void each_planted_memory_bug_produces_a_forbidden_anomaly() {
        for (MemoryFlaw flaw :
                List.of(MemoryFlaw.READS_WHAT_IT_HAS, MemoryFlaw.SWAPS_ENTRIES, MemoryFlaw.TEARS_ENTRIES)) {
            Map<String, Integer> seen = LitmusModel.counts();
            for (long seed = 1; seed <= SEEDS && forbidden(seen).isEmpty(); seed++) {
                MemoryTest.run(new LitmusModel(seed, flaw, LitmusModel.counts(), seen), seed, false);
            }
            System.out.println("litmus: " + flaw + " shows " + forbidden(seen));
            assertTrue(!forbidden(seen).isEmpty(), flaw + " shows nothing");
        }
    }

    private static List<String> forbidden(Map<String, Integer> seen) {
        return Litmus.all().stream()
                .filter(litmus -> !litmus.permitted() && seen.get(LitmusModel.key(litmus)) > 0)
                .map(LitmusModel::key)
                .toList();
    }
}
