package org.consort.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests crashes of leaders and other members, and that each block is still delivered exactly once. */
class DeathsTest {

    @Test
    void proof_that_the_leader_has_crashed_starts_an_election_immediately() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.crash("a");
        cluster.settle();
        cluster.run(2);
        assertEquals(List.of("b"), cluster.leaders());
    }

    @Test
    void block_that_the_crashed_leader_had_replicated_is_not_delivered_twice() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.lose(sent -> sent.from().equals("a") && sent.to().equals("c"));
        cluster.at("c").submit(1, 100);
        cluster.at("c").submit(2, 100);
        cluster.settle();
        assertEquals(List.of(1L, 2L), cluster.at("b").delivered);
        assertEquals(List.of(), cluster.at("c").delivered, "c does not know that, and will send both again");
        cluster.crash("a");
        cluster.run(300);
        cluster.at("c").submit(3, 100);
        cluster.run(100);
        assertEquals(List.of(1L, 2L, 3L), cluster.at("b").delivered);
        assertEquals(List.of(1L, 2L, 3L), cluster.at("c").delivered);
    }

    @Test
    void survivor_of_two_members_continues_only_once_the_other_is_proven_dead() {
        Cluster cluster = new Cluster(2, Map.of());
        cluster.at("b").submit(1, 100);
        cluster.settle();
        cluster.suspect("b", "a");
        cluster.isolate("a");
        cluster.run(1_000);
        cluster.at("b").submit(2, 100);
        cluster.run(1_000);
        assertEquals(List.of(1L), cluster.at("b").delivered, "a suspicion is no proof");
        assertTrue(cluster.at("b").stalled.contains("a"), cluster.at("b").stalled);

        cluster.crash("a");
        cluster.run(500);
        assertEquals(List.of(1L, 2L), cluster.at("b").delivered);
        assertEquals(1, cluster.at("b").view().size());
        assertEquals("", cluster.at("b").stalled);
    }

    @Test
    void two_of_four_members_continue_if_the_rest_are_proven_dead_but_two_of_five_do_not() {
        for (int members : new int[] {4, 5}) {
            Cluster cluster = new Cluster(members, Map.of());
            cluster.crash("a");
            cluster.crash("b");
            if (members == 5) {
                cluster.crash("c");
            }
            cluster.run(1_000);
            cluster.at("d").submit(1, 100);
            cluster.run(500);
            assertEquals(members == 4 ? List.of(1L) : List.of(), cluster.at("d").delivered, "of " + members);
        }
    }

    /**
     * Member b never learns that the view with c was committed, so b cannot know whether a and c have committed later
     * entries without it.
     */
    @Test
    void half_of_the_voters_cannot_continue_if_it_is_unknown_whether_a_joiner_was_admitted() {
        for (boolean isJoinerAlive : new boolean[] {true, false}) {
            Cluster cluster = new Cluster(2, Map.of());
            String before = cluster.at("b").lastEntry();
            cluster.lose(sent -> sent.from().equals("a")
                    && sent.to().equals("b")
                    && !cluster.at("b").lastEntry().equals(before));
            cluster.at("a").admit("c");
            cluster.settle();
            cluster.join("c", cluster.at("a").view());
            cluster.run(50);
            cluster.at("a").submit(1, 100);
            cluster.run(50);
            assertEquals(List.of(1L), cluster.at("a").delivered);
            cluster.crash("a");
            if (!isJoinerAlive) {
                cluster.crash("c");
            }

            cluster.at("b").submit(2, 100);
            cluster.run(1_000);

            assertEquals(isJoinerAlive ? List.of(1L, 2L) : List.of(), cluster.at("b").delivered);
        }
    }

    /** The joiner has been admitted, but has not received anything from the leader since. */
    @Test
    void joiner_votes_for_the_next_leader_before_it_has_received_any_log_entry() {
        Cluster cluster = new Cluster(2, Map.of());
        String before = cluster.at("b").lastEntry();
        cluster.lose(sent -> sent.from().equals("a")
                && (sent.to().equals("c") || !cluster.at("b").lastEntry().equals(before)));
        cluster.at("a").admit("c");
        cluster.settle();
        cluster.join("c", cluster.at("a").view());
        cluster.crash("a");

        cluster.at("b").submit(1, 100);
        cluster.run(1_000);

        assertEquals(List.of(1L), cluster.at("b").delivered);
        assertEquals(List.of(1L), cluster.at("c").delivered);
    }

    /**
     * The joiner d becomes the leader, but never had the entries that c is missing. Yet d needs c's vote to commit
     * anything, even the removal of c.
     */
    @Test
    void a_voter_with_a_gap_in_its_log_votes_until_it_is_removed_and_delivers_nothing() {
        Cluster cluster = joinerAndVoterWithGap(frame -> false);
        cluster.at("c").read(7);
        cluster.at("c").submit(2, 100);
        cluster.run(2_000);
        cluster.at("d").submit(3, 100);
        cluster.run(100);

        assertEquals(List.of(2L, 3L), cluster.at("d").delivered);
        assertEquals("d#1", cluster.at("d").voters());
        assertEquals(CommitDelivery.LEFT_OUT, cluster.at("c").excluded);
        assertEquals(List.of(), cluster.at("c").delivered);
        assertEquals(Map.of(), cluster.at("c").readable);
        assertEquals(1, cluster.at("c").views.size());
    }

    /** The leader knows of no committed entry beyond the base of its log, so c wrongly appears to be up to date. */
    @Test
    void leadership_is_not_transferred_to_a_voter_with_a_gap_in_its_log() {
        AtomicBoolean hasBase = new AtomicBoolean();
        Cluster cluster = joinerAndVoterWithGap(frame ->
                frame.to().equals("d") && hasBase.getAndSet(hasBase.get() || frame.kind() == MessageKind.BASE));
        cluster.at("d").submit(3, 100);
        cluster.run(5_000);

        assertEquals(List.of(3L), cluster.at("d").delivered);
        assertEquals(CommitDelivery.LEFT_OUT, cluster.at("c").excluded);
    }

    /**
     * A witness is a voter that has a gap in its log. If it stayed, a leader that wants to leave could choose the
     * witness as its successor.
     */
    @Test
    void voter_with_a_gap_in_its_log_is_removed_even_if_its_leave_request_is_lost() {
        Cluster cluster = joinerAndVoterWithGap(frame -> false);
        cluster.lose(frame -> frame.kind() == MessageKind.LEAVE);
        cluster.run(2_000);

        assertEquals("d#1", cluster.at("d").voters());
        assertEquals(CommitDelivery.LEFT_OUT, cluster.at("c").excluded);
    }

    /** Lets d join while c is cut off, and then kills a and b. */
    private static Cluster joinerAndVoterWithGap(Predicate<Cluster.Sent> isLostDuringJoin) {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.isolate("c");
        cluster.at("a").submit(1, 100);
        cluster.at("a").admit("d");
        cluster.settle();
        // Suspecting c allows member a to commit the view. The suspicion is withdrawn before c is removed from the
        // voters.
        cluster.suspect("a", "c");
        cluster.lose(isLostDuringJoin);
        cluster.join("d", cluster.at("a").view());
        cluster.trust("a", "c");
        cluster.run(60);
        assertEquals("a#1,b#1,c#1,d#1", cluster.at("d").voters());
        cluster.crash("a");
        cluster.crash("b");
        cluster.lose(frame -> false);
        return cluster;
    }

    /**
     * Otherwise an entry could be lost, because the half of the new view that survives a crash may include the joiner
     * and no member that has the entry.
     */
    @Test
    void entries_after_a_view_are_committed_only_by_a_quorum_of_that_view() {
        Cluster cluster = new Cluster(3, Map.of());
        // Only b receives the block, and member a gets b's acknowledgement before it learns that c has the view.
        cluster.lose(sent -> !sent.to().equals("b") && sent.bytes().length > 1_000);
        cluster.cutOneWay("c", "a");
        cluster.cutOneWay("b", "a");
        cluster.at("a").admit("d");
        cluster.at("a").submit(1, 1_000);
        cluster.settle();
        cluster.heal("b", "a");
        cluster.settle();
        cluster.heal("c", "a");
        cluster.settle();
        cluster.join("d", cluster.at("a").view());
        cluster.run(50);
        List<Long> delivered = List.copyOf(cluster.at("a").delivered);
        cluster.lose(sent -> false);
        cluster.crash("a");
        cluster.crash("b");

        cluster.at("c").submit(2, 100);
        cluster.run(1_000);

        assertEquals(List.of(2L), cluster.at("c").delivered);
        assertEquals(List.of(), delivered, "c and d did not have it");
    }

    @Test
    void follower_reports_that_it_is_blocked_when_its_leader_is_blocked() {
        Cluster cluster = new Cluster(4, Map.of());
        List.of("c", "d").forEach(gone -> {
            cluster.isolate(gone);
            cluster.suspect("a", gone);
        });
        cluster.run(60);
        assertTrue(cluster.at("b").stalled.contains("the leader a is waiting"), cluster.at("b").stalled);
    }

    @Test
    void after_joins_crashes_and_leaves_the_voters_are_exactly_the_members_of_the_view() {
        Cluster cluster = new Cluster(4, Map.of());
        cluster.at("b").admit("e");
        cluster.settle();
        cluster.join("e", cluster.at("b").view());
        cluster.run(200);
        cluster.crash("c");
        cluster.run(200);
        cluster.at("a").leave();
        cluster.run(500);
        for (String name : List.of("b", "d", "e")) {
            assertEquals("b#1,d#1,e#1", cluster.at(name).voters(), "at " + name);
            assertEquals(3, cluster.at(name).view().size());
            assertEquals("", cluster.at(name).stalled);
        }
    }

    @Test
    void entries_that_all_members_have_are_discarded_from_the_log() {
        Cluster cluster = new Cluster(3, Map.of());
        for (int i = 0; i < 50; i++) {
            cluster.at("b").submit(i, 1_000);
            cluster.run(1);
        }
        cluster.run(200);
        assertEquals(50, cluster.at("c").delivered.size());
        for (String name : List.of("a", "b", "c")) {
            assertEquals("0", cluster.at(name).says("kept.bytes"), "at " + name);
        }
    }

    @Test
    void idle_leader_that_hangs_is_replaced_although_an_earlier_pre_vote_against_it_has_failed() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.run(60);
        cluster.lose(frame -> true);
        cluster.run(300, List.of("b", "c"));
        cluster.lose(frame -> false);
        cluster.run(2_000, List.of("a"));
        assertEquals(List.of("a"), cluster.leaders());

        cluster.isolate("a");
        cluster.suspect("b", "a");
        cluster.suspect("c", "a");
        cluster.run(1_000, List.of("b", "c"));

        assertEquals(2, cluster.at("b").view().size());
    }
}
