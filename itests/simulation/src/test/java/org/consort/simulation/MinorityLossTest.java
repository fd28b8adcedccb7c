package org.consort.simulation;

import java.util.stream.Stream;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that nothing is lost and the other members continue if a minority of the members dies. The failures may occur
 * while a partition heals, during a state transfer, or at any other time.
 */
class MinorityLossTest {

    @FixedSeeds(200)
    void ring_group_continues_after_losing_a_minority(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.MINORITY_LOSS::pass);
    }

    @FixedSeeds(200)
    void quorum_group_continues_after_losing_a_minority(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.MINORITY_LOSS::pass);
    }

    @FixedSeeds(200)
    @Tag("full")
    void durable_group_continues_after_losing_a_minority(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.DURABLE_MINORITY_LOSS::pass);
    }

    /**
     * These seeds exposed the following bugs, identified by the seed's last digits. A node whose clock was set back and
     * whose disk was full reused the incarnation of a dead member (317). Only the bootstrap node had a vote (95). A
     * member that had two views to commit gave a vote only to the joiner of the second view (153). Suspected members
     * that became reachable again did not keep their votes (801). After an outage, the first members with working links
     * took away the votes of the other members (538). Joiners gave up when their sponsor died, and counted as dead
     * voters (633).
     */
    @ParameterizedTest
    @ValueSource(longs = {5_000_317, 7_000_095, 8_000_153, 8_000_801, 1_755_800_963_312_538L, 1_755_800_963_312_633L})
    void quorum_group_continues_after_losing_a_minority_with_random_seeds_that_once_failed(long seed) {
        QuorumRuns.MINORITY_LOSS.pass(seed);
    }

    /**
     * Regression test: a coordinator that could not reach enough other members dropped its own report, and then waited
     * for that report forever.
     */
    @ParameterizedTest
    @ValueSource(longs = 1_755_793_305_856_626L)
    void ring_group_continues_after_losing_a_minority_with_random_seeds_that_once_failed(long seed) {
        RingRuns.MINORITY_LOSS.pass(seed);
    }

    @Test
    @Tag("full")
    void group_continues_after_losing_a_minority_with_fresh_random_seeds() {
        int count = 40;
        Seeds.fresh("ring MINORITY_LOSS", count).forEach(RingRuns.MINORITY_LOSS::pass);
        Seeds.fresh("quorum MINORITY_LOSS", count).forEach(QuorumRuns.MINORITY_LOSS::pass);
        Seeds.fresh("quorum DURABLE_MINORITY_LOSS", count).forEach(QuorumRuns.DURABLE_MINORITY_LOSS::pass);
    }

    /**
     * Regression test: a kind of file that is no longer used had filled the disk, so the node restarted without its
     * last view.
     */
    @Test
    void group_continues_in_an_adverse_environment_with_a_random_seed_that_once_failed() {
        RingRuns.ADVERSE.pass(1_841_327_042_436_887L);
    }

    /**
     * These seeds detect earlier bugs. A refused connection was taken as proof of a crash (1). The ring counted members
     * that it then left out (4). A restarted node ignored its last view (24).
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 4, 24})
    void ring_continues_despite_contradictory_seed_lists_and_faults_in_runs_that_exposed_past_bugs(long seed) {
        RingRuns.ADVERSE.pass(seed);
    }

    /**
     * Regression test: two members were excluded one after the other, and the remaining members died. Each of the two
     * excluded members then waited for the other.
     */
    @Test
    void two_members_excluded_at_different_times_continue_together_after_all_other_members_die() {
        QuorumRuns.ADVERSE.pass(1_841_386_388_729_113L);
    }

    static Stream<Runs> adverse() {
        return Stream.of(RingRuns.ADVERSE, QuorumRuns.ADVERSE, QuorumRuns.DURABLE_ADVERSE);
    }

    @ParameterizedTest
    @MethodSource("adverse")
    void group_continues_under_random_schedules_of_adverse_environment_faults(Runs runs) {
        Seeds.fixed(100).forEach(runs::pass);
        Seeds.fresh(runs.getClass().getSimpleName() + " " + runs, 20).forEach(runs::pass);
    }
}
