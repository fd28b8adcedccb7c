package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.services.machine.ServicesFactory;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes restart, crash and hang in the middle of a service's rollout; see {@link RolloutRun}. */
class ServiceRolloutsTest {

    private static final int MAX_SEEDS = 200;

    @FixedSeeds(125)
    void service_keeps_every_effect_and_returns_by_itself_after_faults_in_mid_rollout(Seeds.Chunk seeds) {
        Map<String, Integer> counts = new TreeMap<>();
        seeds.forEach(seed -> RolloutRun.run(seed, new ServicesFactory())
                .forEach((situation, count) -> counts.merge(situation, count, Integer::sum)));

        System.out.println("rollouts " + seeds + ": " + counts);
        long runs = seeds.last() - seeds.first() + 1;
        assertTrue(counts.get("acknowledged calls") > 20 * runs && counts.get("queries") > 4 * runs, counts.toString());
    }

    /**
     * Version level 0 has three faults: it replays a call that has ended every JVM, lets a restarted node bring back
     * its old release, and drops a component that the serving release lacks. Level 1 lets the successors of old pods
     * bring their release back. Each search begins at a seed that has shown the fault before.
     */
    @ParameterizedTest
    @Tag("full")
    @CsvSource({"0, Discarded, 31", "0, Deliberate, 1", "0, Whole, 2", "1, Deliberate, 3"})
    void checker_detects_each_fault_of_an_earlier_version_level(int level, String rule, long firstSeed) {
        for (long seed = firstSeed; seed <= MAX_SEEDS; seed++) {
            try {
                RolloutRun.run(seed, at(level));
            } catch (AssertionError e) {
                if (e.getMessage().startsWith("seed " + seed + ": " + rule + ": ")) {
                    System.out.println(rule + " is violated with seed " + seed);
                    return;
                }
            }
        }
        throw new AssertionError(rule + " is never violated");
    }

    private static ModelFactory at(int level) {
        return new WrappedFactory(new ServicesFactory()) {
            @Override
            public WireVersion wire() {
                return new WireVersion(wrapped.wire().major(), level);
            }

            @Override
            public Model create(Settings settings, Group group) {
                return wrapped.create(settings, group);
            }
        };
    }
}
