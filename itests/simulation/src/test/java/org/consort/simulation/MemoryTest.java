package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the shared memory while members crash, pause, join, are partitioned, change their stack and update the model.
 * Also verifies that the checkers detect planted bugs.
 */
class MemoryTest {

    private static final int MAX_SEEDS = 60;
    private static final long MILLIS = 1_500;

    @Test
    void shared_memory_keeps_its_guarantees_with_fixed_random_seeds() {
        int[] done = new int[3];
        Seeds.fixed(40).forEach(seed -> {
            MemoryWorkload memory = new MemoryWorkload(seed, MemoryFlaw.NONE);
            pass(memory, seed);
            done[0] += memory.order.size();
            done[1] += memory.watches.size();
            done[2] += memory.passages();
        });
        System.out.println("memory: " + List.of(done[0], done[1], done[2]));
        assertTrue(
                done[0] > Seeds.scaled(30_000) && done[1] > Seeds.scaled(5_000) && done[2] > Seeds.scaled(200),
                List.of(done[0], done[1], done[2]) + " looked at");
    }

    @Test
    @Tag("full")
    void shared_memory_keeps_its_guarantees_with_fresh_random_seeds() {
        Seeds.fresh("memory", 10).forEach(seed -> pass(new MemoryWorkload(seed, MemoryFlaw.NONE), seed));
    }

    @ParameterizedTest
    @CsvSource({
        "READS_WHAT_IT_HAS, MemoryOrder",
        "IGNORES_EXPECTATIONS, MemoryOrder",
        "TEARS_ENTRIES, MemoryOrder",
        "SWAPS_ENTRIES, MemoryOrder",
        "FORGETS_OWN_WRITES, MemoryOrder",
        "OPENS_EARLY, Barrier",
        "FORGETS_WATCHES, WatchCompleteness"
    })
    @Tag("full")
    void checkers_detect_each_planted_memory_bug(MemoryFlaw flaw, String property) {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            MemoryWorkload memory = new MemoryWorkload(seed, flaw);
            run(memory, seed, true);
            Optional<String> violation = memory.violation();
            if (violation.isPresent()) {
                System.out.println(flaw + ": seed " + seed + ", " + violation.get());
                assertTrue(violation.get().startsWith(property), violation.get());
                return;
            }
        }
        assertTrue(false, property + " does not catch " + flaw);
    }

    private static void pass(MemoryWorkload memory, long seed) {
        run(memory, seed, true).orThrow("MemoryTest, seed " + seed);
        assertEquals(Optional.empty(), memory.violation(), "seed " + seed);
    }

    static SimResult run(ModelFactory memory, long seed, boolean faulty) {
        Schedule quiet = ModelSchedules.quiet(seed, MILLIS, 30_000);
        return ModelSchedules.run(memory, faulty ? quiet.faults(ModelSchedules.faults(seed * 11, MILLIS, 0)) : quiet);
    }
}
