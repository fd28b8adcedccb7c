package org.consort.simulation;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RingSeedsTest {

    static Stream<Long> bare() {
        return Seeds.chunks(Long.getLong("consort.bare", 1_900));
    }

    static Stream<Long> world() {
        return Seeds.chunks(Long.getLong("consort.world", 300));
    }

    static Stream<Long> bypass() {
        return Seeds.chunks(Long.getLong("consort.bypass", 200));
    }

    static Stream<Long> large() {
        return Seeds.chunks(Long.getLong("consort.large", 100));
    }

    static Stream<Long> consistency() {
        return Seeds.chunks(Long.getLong("consort.consistency", 100));
    }

    @ParameterizedTest
    @MethodSource("bare")
    void bare_rings_pass_fixed_seeds(long chunk) {
        Seeds.passChunk(RingRuns.BARE, chunk);
    }

    @ParameterizedTest
    @MethodSource("world")
    void whole_nodes_pass_fixed_seeds(long chunk) {
        Seeds.passChunk(RingRuns.WORLD, chunk);
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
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
                1841106306726582L,
                1841114789240233L,
                1841118905841055L
            })
    void whole_nodes_pass_seeds_that_failed_once(long seed) {
        RingRuns.WORLD.pass(seed);
    }

    @ParameterizedTest
    @MethodSource("large")
    void bare_rings_with_large_blocks_pass_fixed_seeds(long chunk) {
        Seeds.passChunk(RingRuns.LARGE, chunk);
    }

    @ParameterizedTest
    @MethodSource("consistency")
    void whole_nodes_that_compare_their_states_pass_fixed_seeds(long chunk) {
        Seeds.passChunk(RingRuns.CONSISTENCY, chunk);
    }

    @Test
    void whole_nodes_let_no_member_accept_below_its_promise() {
        // Two coordinators, and an acceptor that waits for a large block when it promises the higher ballot.
        RingRuns.CONSISTENCY.pass(962);
    }

    @ParameterizedTest
    @MethodSource("bypass")
    void rings_that_bypass_members_pass_fixed_seeds(long chunk) {
        Seeds.passChunk(RingRuns.BYPASS, chunk);
    }

    @Test
    void a_bypassed_member_is_excluded_if_only_a_member_other_than_the_coordinator_has_a_full_backlog() {
        RingRuns.BYPASS_WORLD.pass(1841426707714108L);
    }

    @Test
    void a_bypassed_member_with_a_full_backlog_stays_if_the_quorum_needs_it() {
        RingRuns.BYPASS_WORLD.pass(1841458347871256L);
    }

    @Test
    void a_bypassed_member_continues_when_the_crashed_others_are_back() {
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
    void rings_that_bypass_members_pass_fresh_seeds() {
        Seeds.passFresh("BYPASS", RingRuns.BYPASS, Long.getLong("consort.fresh", 200) / 4);
        Seeds.passFresh("BYPASS_WORLD", RingRuns.BYPASS_WORLD, Long.getLong("consort.fresh", 200) / 8);
    }

    @Test
    void bare_rings_pass_fresh_seeds() {
        Seeds.passFresh("BARE", RingRuns.BARE, Long.getLong("consort.fresh", 200));
    }

    @Test
    void whole_nodes_pass_fresh_seeds() {
        Seeds.passFresh("WORLD", RingRuns.WORLD, Long.getLong("consort.fresh", 200) / 4);
    }
}
