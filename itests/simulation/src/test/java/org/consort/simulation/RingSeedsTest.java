package org.consort.simulation;

import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RingSeedsTest {

    @FixedSeeds(1_900)
    void ring_protocol_without_the_host_violates_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.BARE::pass);
    }

    @FixedSeeds(300)
    void simulated_groups_violate_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.WORLD::pass);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                151,
                201,
                211,
                2816,
                5180,
                6450,
                9005,
                11198,
                12171,
                14587,
                16278,
                17045,
                17406,
                1838536773090338L,
                1838540601857791L,
                1755803230428274L,
                1755803230428545L,
                1838541513767725L,
                1841106306726582L,
                1841114789240233L,
                1841118905841055L
            })
    void simulated_groups_violate_no_property_with_seeds_that_failed_in_the_past(long seed) {
        RingRuns.WORLD.pass(seed);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                474,
                1219,
                2001059,
                1838540478730850L,
                1838540478732352L,
                1838540826502759L,
                1838543083718728L,
                1838543083728185L,
                1838543083730006L,
                1838543083735802L,
                1838543083736515L
            })
    void ring_protocol_without_the_host_violates_no_property_with_seeds_that_failed_in_the_past(long seed) {
        RingRuns.BARE.pass(seed);
    }

    @FixedSeeds(100)
    void ring_protocol_without_the_host_violates_no_property_under_random_faults_with_fixed_seeds_and_large_blocks(
            Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.LARGE::pass);
    }

    @FixedSeeds(100)
    void simulated_groups_that_compare_their_states_violate_no_property_under_random_faults_with_fixed_seeds(
            Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.CONSISTENCY::pass);
    }

    @Test
    void no_member_accepts_a_ballot_lower_than_the_ballot_that_it_has_promised() {
        // This seed has two coordinators, and an acceptor that is waiting for a large block when it promises the higher
        // ballot.
        RingRuns.CONSISTENCY.pass(962);
    }

    @FixedSeeds(200)
    void rings_that_bypass_members_violate_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.BYPASS::pass);
    }

    @Test
    void bypassed_member_is_excluded_even_if_its_backlog_is_full_only_at_a_non_coordinator() {
        RingRuns.BYPASS_WORLD.pass(1841426707714108L);
    }

    @Test
    void a_bypassed_member_with_a_full_backlog_stays_if_the_quorum_needs_it() {
        RingRuns.BYPASS_WORLD.pass(1841458347871256L);
    }

    @Test
    void bypassed_member_continues_when_the_crashed_members_have_restarted() {
        RingRuns.BYPASS_WORLD.pass(5928);
    }

    @Test
    void the_only_survivor_of_seven_members_continues() {
        RingRuns.BYPASS.pass(1145);
    }

    @Test
    void a_survivor_blocks_if_it_completes_a_view_change_that_bypasses_it() {
        RingRuns.BYPASS.pass(2496);
    }

    @Test
    @Tag("full")
    void rings_that_bypass_members_violate_no_property_under_random_faults_with_fresh_seeds() {
        Seeds.fresh("BYPASS", 50).forEach(RingRuns.BYPASS::pass);
        Seeds.fresh("BYPASS_WORLD", 25).forEach(RingRuns.BYPASS_WORLD::pass);
    }

    @Test
    @Tag("full")
    void ring_protocol_without_the_host_violates_no_property_under_random_faults_with_fresh_seeds() {
        Seeds.fresh("BARE", 200).forEach(RingRuns.BARE::pass);
    }

    @Test
    @Tag("full")
    void simulated_groups_violate_no_property_under_random_faults_with_fresh_seeds() {
        Seeds.fresh("WORLD", 50).forEach(RingRuns.WORLD::pass);
    }
}
