package org.consort.simulation;

import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuorumSeedsTest {

    @FixedSeeds(2_000)
    void quorum_protocol_without_the_host_violates_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.BARE::pass);
    }

    @FixedSeeds(100)
    void simulated_groups_violate_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.WORLD::pass);
    }

    @FixedSeeds(100)
    void groups_switch_from_ring_to_quorum_and_back(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.PROTOCOLS::pass);
    }

    @FixedSeeds(40)
    void groups_that_are_often_quiescent_violate_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.SPARSE::pass);
        seeds.forEach(QuorumRuns.DURABLE_SPARSE::pass);
    }

    @Test
    void idle_group_replaces_a_dead_leader_that_was_falsely_suspected_earlier_in_its_term() {
        QuorumRuns.SPARSE.pass(2528);
    }

    @Test
    void joiner_may_stall_if_its_only_peer_dies_before_it_has_named_the_voters() {
        QuorumRuns.SPARSE.pass(750);
    }

    /** Regression test: a voter died while another voter, which the majority needed, wanted to leave. */
    @Test
    void dead_voter_is_removed_even_while_another_voter_is_not_allowed_to_leave() {
        QuorumRuns.READS.pass(1838563981758498L);
    }

    /**
     * Regression test: a recently joined member was the leader, and an older member lacked entries that were ordered
     * before the leader joined.
     */
    @Test
    void leader_steps_down_if_it_never_had_the_entries_that_a_follower_lacks() {
        QuorumRuns.BARE.pass(1838567856674942L);
    }

    /**
     * Regression test: a new member became a voter while another voter still lacked earlier entries. Two other members
     * died, and no member could bring the lagging voter up to date.
     */
    @Test
    void new_member_does_not_become_a_voter_while_a_voter_lacks_entries_that_only_older_members_have() {
        QuorumRuns.BARE.pass(1840871753924243L);
    }

    /**
     * Regression test: a voter was partitioned during a join. The older members died, and the joiner needed that voter
     * for a quorum.
     */
    @Test
    void voter_that_no_member_can_bring_up_to_date_still_counts_towards_the_quorum() {
        QuorumRuns.BARE.pass(1841563837653044L);
    }

    /**
     * Regression test: the sponsor paused. When it resumed, the joiner had restarted its join, and mistook an old
     * response for the response to its new request.
     */
    @Test
    void joiner_that_restarts_its_join_is_not_sent_the_rest_of_the_old_transfer() {
        QuorumRuns.WORLD.pass(91_000_264L);
    }

    /** The other half of the members may have formed a majority with the joiner and continued. */
    @Test
    void half_of_the_members_elect_no_leader_while_a_joiner_may_have_voted() {
        QuorumRuns.WORLD.pass(1841115219561186L);
    }

    /**
     * In these seeds, a joiner counted as a voter but had not started yet, or the group was just changing its voters.
     * The remaining members must still recover.
     */
    @Test
    void majority_that_cannot_elect_a_leader_recovers_from_the_remaining_copies_of_the_state() {
        QuorumRuns.WORLD.pass(1841115219556779L);
        QuorumRuns.WORLD.pass(1841115219564372L);
    }

    /**
     * Regression test: the leader had itself joined in the view in which another joiner was to start, or in a later
     * view.
     */
    @Test
    void joiner_starts_even_if_the_leader_joined_in_the_same_or_a_later_view() {
        QuorumRuns.BARE.pass(1840871753929576L);
        QuorumRuns.BARE.pass(1840871753924999L);
    }

    /**
     * Regression test: a leader kept leading until a view that excluded it was committed, and appended its own messages
     * after that view.
     */
    @Test
    void leader_that_is_being_removed_appends_none_of_its_own_messages() {
        QuorumRuns.BARE.pass(1840871753951350L);
    }

    @FixedSeeds(100)
    void groups_move_from_one_transport_to_another_and_back(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.TRANSPORTS::pass);
    }

    @Tag("full")
    @Test
    void encrypted_group_violates_no_property_under_random_protocol_and_transport_changes() {
        Seeds.fixed(100).forEach(QuorumRuns.GUARDED::pass);
        Seeds.fresh("quorum GUARDED", 30).forEach(QuorumRuns.GUARDED::pass);
    }

    /**
     * Regression test: a member that a view had excluded continued anyway, because it had delivered the end of the
     * epoch before that view. It then no longer responded to the members of the old epoch.
     */
    @Test
    void excluded_member_that_entered_the_next_epoch_tells_the_other_members_how_the_view_ended() {
        QuorumRuns.GUARDED.pass(71557);
    }

    @Test
    @Tag("full")
    void quorum_protocol_without_the_host_violates_no_property_under_random_faults_with_fresh_seeds() {
        Seeds.fresh("quorum BARE", 200).forEach(QuorumRuns.BARE::pass);
    }

    @Test
    @Tag("full")
    void simulated_groups_violate_no_property_under_random_faults_with_fresh_seeds() {
        Seeds.fresh("quorum WORLD", 4).forEach(QuorumRuns.WORLD::pass);
    }

    /**
     * The leader and a joiner died. They may have committed the joiner's view and further entries, so the third member
     * is right to wait.
     */
    @Test
    void survivor_waits_if_the_dead_leader_and_a_dead_joiner_may_have_committed_the_joiners_view() {
        QuorumRuns.BARE.pass(1841798581482682L);
    }
}
