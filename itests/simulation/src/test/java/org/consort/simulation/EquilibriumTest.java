package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests equilibrium agreement on simulated nodes that crash, pause, join, are partitioned, change their stack and
 * update the model, while messages are lost. Also verifies that the checkers detect planted bugs.
 */
class EquilibriumTest {

    private static final int MAX_SEEDS = 20;
    private static final long FAULTS_MILLIS = 1_200;

    /**
     * The length of a run. A partitioned member rejoins after more than two seconds and then proposes for one more
     * second. After that, all members need time to settle.
     */
    private static final long MILLIS = 6_000;

    @Test
    void each_kind_of_agreement_keeps_its_guarantees_with_fixed_random_seeds() {
        int[] done = new int[2];
        Seeds.fixed(20).forEach(seed -> {
            EquilibriumWorkload equilibrium = new EquilibriumWorkload(seed, EquilibriumFlaw.NONE);
            pass(equilibrium, seed);
            done[0] += equilibrium.latticeAgreement.size();
            done[1] += equilibrium.settledValuesAgree.size();
        });
        System.out.println("equilibrium: " + done[0] + " values learned, heard of " + done[1] + " settled");
        assertTrue(
                done[0] > Seeds.scaled(150) && done[1] > Seeds.scaled(400),
                done[0] + " values learned, heard of " + done[1] + " settled");
    }

    @Test
    void freezing_an_agreement_completes_and_loses_no_proposed_value() {
        int[] frozen = new int[1];
        Seeds.fixed(20).forEach(seed -> {
            EquilibriumWorkload equilibrium = new EquilibriumWorkload(seed, EquilibriumFlaw.NONE);
            equilibrium.freezes = true;
            equilibrium.hasUniqueNames = true;
            pass(equilibrium, seed);
            frozen[0] += equilibrium.frozen;
        });
        System.out.println("equilibrium: " + frozen[0] + " freezes");
        assertTrue(frozen[0] > Seeds.scaled(400), frozen[0] + " freezes");
    }

    /**
     * With the first seed, a member proposes while it is catching up, and the view changes before that member is part
     * of it. With the second seed, a member proposes long after all faults have ended.
     */
    @ParameterizedTest
    @ValueSource(longs = {16, 1_840_670_068_915_204L})
    void each_kind_of_agreement_keeps_its_guarantees_with_random_seeds_that_once_failed(long seed) {
        pass(new EquilibriumWorkload(seed, EquilibriumFlaw.NONE), seed);
    }

    @Test
    void node_that_is_excluded_while_its_model_bundle_is_replaced_keeps_its_proposed_values() {
        // With this seed, the simulator chooses this model for the update.
        long seed = 1;
        String who = RandomSchedules.name(1);
        EquilibriumWorkload equilibrium = new EquilibriumWorkload(seed, EquilibriumFlaw.NONE);
        equilibrium.hasUniqueNames = true;
        SimResult result = run(
                equilibrium,
                schedule(seed, false)
                        .faults(
                                Schedule.at(300, new Fault.Split(Set.of(who), 1_000)),
                                Schedule.at(700, new Fault.Replace(who, Fault.Part.MODEL, 1_000))));

        result.orThrow("EquilibriumTest");
        assertEquals(Optional.empty(), equilibrium.violation(result.history().alive()));
    }

    @Test
    @Tag("full")
    void each_kind_of_agreement_keeps_its_guarantees_with_fresh_random_seeds() {
        Seeds.fresh("equilibrium", 4).forEach(seed -> pass(new EquilibriumWorkload(seed, EquilibriumFlaw.NONE), seed));
    }

    @ParameterizedTest
    @CsvSource({
        "LEARNS_FROM_ONE, LatticeAgreement",
        "KEEPS_NAMES, ProposalsIncluded",
        "ADDS_MASS, ExactMean",
        "STEPS_TOO_FAR, ApproximateAgreement"
    })
    @Tag("full")
    void checkers_detect_each_planted_agreement_bug(EquilibriumFlaw flaw, String property) {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            EquilibriumWorkload equilibrium = new EquilibriumWorkload(seed, flaw);
            SimResult result = run(equilibrium, schedule(seed, false));
            Optional<String> violation = equilibrium.violation(result.history().alive());
            if (violation.filter(wrong -> wrong.startsWith(property)).isPresent()) {
                System.out.println(flaw + ": seed " + seed + ", " + violation.get());
                return;
            }
        }
        assertTrue(false, property + " does not catch " + flaw);
    }

    private static void pass(EquilibriumWorkload equilibrium, long seed) {
        SimResult result = run(equilibrium, schedule(seed, true));
        result.orThrow("EquilibriumTest, seed " + seed);
        assertEquals(Optional.empty(), equilibrium.violation(result.history().alive()), "seed " + seed);
    }

    private static SimResult run(EquilibriumWorkload equilibrium, Schedule schedule) {
        List<ProtocolFactory> protocols = schedule.seed() % 2 == 0
                ? List.of(new RingFactory(), new QuorumFactory())
                : List.of(new QuorumFactory(), new RingFactory());
        return ClusterSim.runOnce(
                new ClusterSim.Plan(protocols, List.of(equilibrium), Map.of(), Optional.of(left -> true)),
                schedule,
                Trace.none());
    }

    private static Schedule schedule(long seed, boolean faulty) {
        Schedule quiet = ModelSchedules.quiet(seed, MILLIS, 100_000);
        // One member is exempt from faults, because unsettled values are lost if all members that hold them fail.
        return faulty ? quiet.faults(ModelSchedules.faults(seed * 13, FAULTS_MILLIS, 1)) : quiet;
    }
}
