package org.consort.simulation;

import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All machines but one lose power, and each node has only some of the other nodes as seeds. The restarted nodes must
 * find the node that still has the group's state, and must not bootstrap another group.
 */
class PowerLossTest {

    @FixedSeeds(200)
    void the_group_on_the_ring_is_not_bootstrapped_again(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.POWER_LOSS::pass);
    }

    @FixedSeeds(200)
    void the_group_on_the_quorum_protocol_is_not_bootstrapped_again(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.POWER_LOSS::pass);
    }

    @FixedSeeds(200)
    void a_group_with_logs_on_disk_is_not_bootstrapped_again(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.DURABLE_SEEDS::pass);
    }

    /**
     * These seeds exposed the following bugs, identified by the seed's last digits. The restarted nodes remembered only
     * their last view, and not a member that had been excluded earlier (190). That member had been excluded by other
     * members, and was not suspected locally (73, 189). It had rejoined just before (8, 224). Only some of the
     * restarted nodes knew about it (377).
     */
    @ParameterizedTest
    @ValueSource(
            longs = {
                1797920446000190L,
                1797920446000073L,
                1797920446000189L,
                1797920446000008L,
                1797920446000224L,
                1797920446000377L
            })
    void restarted_nodes_bootstrap_no_second_group_with_seeds_that_failed_in_the_past(long seed) {
        RingRuns.POWER_LOSS.pass(seed);
    }

    /** Regression test: two members survived, but they were in different views and had no seed in common. */
    @Test
    void blocked_survivors_in_different_views_find_each_other_without_a_common_seed_address() {
        QuorumRuns.POWER_LOSS.pass(1841118598289542L);
    }

    @Test
    @Tag("full")
    void restarted_nodes_bootstrap_no_second_group_under_random_power_losses_with_fresh_seeds() {
        Seeds.fresh("ring POWER_LOSS", 40).forEach(RingRuns.POWER_LOSS::pass);
        Seeds.fresh("quorum DURABLE_SEEDS", 40).forEach(QuorumRuns.DURABLE_SEEDS::pass);
    }
}
