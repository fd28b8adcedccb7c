package org.consort.simulation;

import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class ReplayTest {

    @Test
    @EnabledIfSystemProperty(named = "consort.seed", matches = "-?\\d+")
    void replays_the_seed_given_in_the_consort_seed_property() {
        Runs runs =
                Runs.of(System.getProperty("consort.protocol", "ring"), System.getProperty("consort.level", "BARE"));
        long seed = Long.getLong("consort.seed", 1);
        SimResult result = runs.trace(seed, Integer.getInteger("consort.trace", 2_000));
        result.trace().forEach(System.out::println);
        result.orThrow(runs.replayCommand(seed));
    }
}
