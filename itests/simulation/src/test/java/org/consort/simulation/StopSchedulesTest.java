package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.consort.simulation.StopRun.Flaw;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link StopRun}. The seeds alternate between ring and quorum. */
class StopSchedulesTest {

    @FixedSeeds(200)
    void orderly_stops_lose_nothing_and_no_outdated_state_comes_back(Seeds.Chunk seeds) {
        seeds.forEach(seed -> StopRun.run(seed, Flaw.NONE));
    }

    @Test
    void node_with_a_saved_state_asks_all_members_before_it_stays_out() {
        StopRun.run(966, Flaw.NONE);
    }

    @Test
    void joiner_that_stops_while_it_is_admitted_does_not_outdate_the_saved_states() {
        StopRun.run(808, Flaw.NONE);
    }

    @Test
    void orderly_stops_lose_nothing_and_no_outdated_state_comes_back_with_fresh_seeds() {
        Seeds.fresh("StopSchedulesTest", 15).forEach(seed -> StopRun.run(seed, Flaw.NONE));
    }

    @ParameterizedTest
    @CsvSource({"USED_TWICE, Current", "NOT_SAVED, Kept"})
    void the_rules_catch_a_planted_bug(Flaw flaw, String rule) {
        AssertionError caught = assertThrows(
                AssertionError.class, () -> LongStream.rangeClosed(1, 100).forEach(seed -> StopRun.run(seed, flaw)));

        assertTrue(caught.getMessage().matches("(?s)seed \\d+: " + rule + ": .*"), caught.getMessage());
    }
}
