package org.consort.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the difficult cases of Raft from Ongaro's dissertation (2014). Most test names start with the number of the
 * section.
 */
class ThesisTest {

    private static final Map<String, String> SMALL = Map.of("window.bytes", "4096", "election.timeout.ms", "200");
    private static final List<String> ALL = List.of("a", "b", "c", "d", "e");
    private static final int LARGE = 5_000;

    private boolean passed;

    /** §3.6.1: a candidate that lacks a committed entry never gets the votes of a majority, however often it asks. */
    @Test
    void s3_6_1_candidate_that_lacks_a_committed_entry_is_not_elected() {
        Cluster cluster = new Cluster(3, SMALL);
        cluster.isolate("c");
        cluster.at("a").submit(1, 100);
        cluster.settle();
        assertEquals(List.of(1L), cluster.at("b").delivered);
        cluster.isolate("a");
        cluster.heal("b", "c");
        cluster.at("c").call(machine -> machine.crashed(cluster.at("a").id, 1));
        cluster.run(150, List.of("c"));
        assertNotEquals("leader", cluster.at("c").says("role"), "b says no, though it believes that a is dead");
        cluster.suspect("b", "a");
        cluster.run(600, List.of("b", "c"));
        assertTrue(cluster.leaders().contains("b"));
        assertEquals(List.of(1L), cluster.at("c").delivered);
    }

    /**
     * §3.6.2, figure 3.7: in its second term as leader, member a has replicated a block from its first term to a
     * majority, but c can still be elected and overwrite that block. The block is therefore not committed, and no
     * member may deliver it, until an entry of the second term is committed.
     */
    @Test
    void s3_6_2_entry_of_an_earlier_term_is_not_committed_by_counting_its_replicas() {
        Cluster cluster = new Cluster(5, SMALL);
        assertEquals(List.of("a"), cluster.leaders());
        List.of("c", "d", "e").forEach(other -> cluster.cut("a", other));
        cluster.at("a").submit(1, LARGE);
        cluster.settle();
        electUnheard(cluster, List.of("a", "b"), List.of("c", "d", "e"));
        cluster.isolate("d");
        cluster.heal("a", "b");
        copyOldBlock(cluster, "e");

        assertEquals("1.2", cluster.at("e").lastEntry(), "e holds the block, as a and b do");
        assertEquals("1", cluster.at("a").says("committed"));
        assertNobodyDelivered(cluster);

        cluster.isolate("a");
        cluster.isolate("b");
        cluster.lose(sent -> false);
        cluster.heal("c", "d");
        cluster.heal("c", "e");
        cluster.run(1_500, List.of("c", "d", "e"));
        assertTrue(cluster.leaders().contains("c"), "c may overwrite it: " + cluster.leaders());
        assertNobodyDelivered(cluster);

        cluster.healAll();
        cluster.run(2_000);
        for (String name : ALL) {
            assertEquals(List.of(1L), cluster.at(name).delivered, "at " + name + ", sent again by its origin");
        }
    }

    /**
     * The scenario of §3.6.2 with three members. Here a follower and the leader together are a quorum, so the follower
     * can conclude on its own that an entry is on a quorum.
     */
    @Test
    void s3_6_2_follower_does_not_commit_an_entry_of_an_earlier_term_by_counting_its_replicas() {
        Cluster cluster = new Cluster(3, SMALL);
        cluster.isolate("a");
        cluster.at("a").submit(1, LARGE);
        cluster.settle();
        electUnheard(cluster, List.of("a"), List.of("b", "c"));
        copyOldBlock(cluster, "c");

        assertEquals("1.2", cluster.at("c").lastEntry(), "c holds the block, as a does");
        assertEquals(List.of(), cluster.at("c").delivered, "b may overwrite it");

        cluster.lose(sent -> false);
        cluster.heal("a", "c");
        cluster.run(100);
        assertEquals(List.of(1L), cluster.at("c").delivered, "with an entry of the new term behind it");
    }

    private static void assertNobodyDelivered(Cluster cluster) {
        for (String name : ALL) {
            assertEquals(List.of(), cluster.at(name).delivered, "delivered at " + name);
        }
    }

    /**
     * Isolates the members in {@code out} and elects the first member of {@code left}. No other member receives the
     * entries that the new leader appends.
     */
    private static void electUnheard(Cluster cluster, List<String> out, List<String> left) {
        String next = left.get(0);
        out.forEach(cluster::isolate);
        left.forEach(by -> cluster.suspect(by, "a"));
        cluster.lose(sent -> sent.from().equals(next) && sent.kind() == MessageKind.APPEND);
        cluster.run(20, List.of(next));
        assertTrue(
                cluster.leaders().contains(next),
                () -> next + ": " + cluster.at(next).machine.statistics());
        cluster.isolate(next);
        left.forEach(by -> cluster.trust(by, "a"));
    }

    /**
     * Elects member a again, with the votes of {@code to} and of other members. From member a, {@code to} receives the
     * block of the old term but no later entry.
     */
    private void copyOldBlock(Cluster cluster, String to) {
        cluster.lose(sent -> {
            boolean copy = sent.from().equals("a") && sent.to().equals(to) && sent.isAppendAfter(2);
            boolean late = copy && passed;
            passed |= copy && sent.bytes().length > LARGE;
            return late;
        });
        cluster.heal("a", to);
        cluster.run(180, List.of("a"));
        assertTrue(cluster.leaders().contains("a"), "a leads again: " + cluster.leaders());
    }

    /**
     * §3.10: a leader that leaves brings its successor up to date and asks the successor to start an election, so no
     * member has to wait for an election timeout.
     */
    @Test
    void s3_10_leaving_leader_hands_over_leadership_without_waiting_for_an_election_timeout() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.at("a").submit(1, 100);
        cluster.at("b").submit(2, 100);
        cluster.at("a").leave();
        cluster.settle();
        assertEquals("follower", cluster.at("a").says("role"));
        assertEquals(List.of("b"), cluster.leaders());
        cluster.run(100);
        assertEquals("this member left", cluster.at("a").excluded);
        assertEquals(2, cluster.at("c").view().size());
        assertTrue(cluster.at("c").delivered.containsAll(List.of(1L, 2L)));
    }

    /**
     * §4.1: members join one at a time, so that a majority before the change and a majority after it always have a
     * member in common. A joiner becomes a voter as soon as its view is committed, so that from then on every
     * acknowledgement is backed by a quorum of the whole view.
     */
    @Test
    void s4_1_members_join_one_at_a_time_and_become_voters_as_soon_as_their_view_is_committed() {
        Cluster cluster = new Cluster(1, Map.of());
        cluster.at("a").admit("b");
        cluster.at("a").admit("c");
        cluster.settle();
        assertEquals(2, cluster.at("a").view().size());
        assertEquals("a#1,b#1", cluster.at("a").voters());
        cluster.at("a").submit(1, 100);
        assertEquals(List.of(), cluster.at("a").delivered, "b has to hold it too");

        cluster.join("b", cluster.at("a").view());
        cluster.run(100);
        assertEquals("a#1,b#1,c#1", cluster.at("a").voters());
        assertEquals(List.of(1L), cluster.at("a").delivered);
        assertEquals(List.of(1L), cluster.at("b").delivered);
    }

    /** The remaining members continue even though the joiner has received only its view and no log entries. */
    @Test
    void group_continues_if_the_leader_crashes_before_a_joiner_has_received_the_log() {
        Cluster cluster = new Cluster(2, Map.of());
        cluster.at("a").admit("c");
        cluster.run(100);
        cluster.lose(sent -> sent.from().equals("a") || sent.to().equals("a"));
        cluster.join("c", cluster.at("b").view());
        cluster.crash("a");
        cluster.run(1_000);
        cluster.at("b").submit(1, 100);
        cluster.settle();
        assertEquals(List.of("b"), cluster.leaders());
        assertEquals(List.of(1L), cluster.at("c").delivered);
    }

    /**
     * §4.3: while a configuration is joint, neither a majority of the old voters alone nor one of the new voters alone
     * is enough.
     */
    @Test
    void s4_3_joint_configuration_commits_only_with_majorities_of_both_the_old_and_the_new_voters() {
        Cluster cluster = new Cluster(5, Map.of());
        cluster.lose(sent -> sent.from().equals("a")
                && (sent.to().equals("b") || sent.to().equals("c"))
                && cluster.at("a").voters().contains("|"));
        cluster.suspect("a", "e");
        cluster.run(40);
        assertEquals("a#1,b#1,c#1,d#1|a#1,b#1,c#1,d#1,e#1", cluster.at("a").voters());
        cluster.at("a").submit(7, 100);
        cluster.settle();
        assertEquals(List.of(), cluster.at("a").delivered, "a, d and e are no majority of a, b, c, d");
        assertTrue(cluster.at("d").voters().contains("|"), "a configuration counts when it is in the log (§4.1)");

        cluster.lose(sent -> false);
        cluster.run(120);
        assertEquals("a#1,b#1,c#1,d#1", cluster.at("b").voters());
        assertEquals(List.of(7L), cluster.at("c").delivered);
    }

    /**
     * A regression test for a bug that the simulator found: such members stayed in the view without being voters, so
     * the group could not survive the loss of two of the other three members.
     */
    @Test
    void members_whose_suspicion_is_withdrawn_during_their_removal_remain_voters() {
        Cluster cluster = new Cluster(5, Map.of());
        cluster.lose(sent -> cluster.at("a").voters().contains("|"));
        cluster.suspect("a", "d");
        cluster.suspect("a", "e");
        cluster.trust("a", "d");
        cluster.trust("a", "e");
        cluster.lose(sent -> false);
        cluster.run(40);
        assertEquals("a#1,b#1,c#1,d#1,e#1", cluster.at("a").voters());
        assertEquals(5, cluster.at("a").view().size());
    }

    /**
     * §6.2: a leader that receives nothing from any other member steps down, even though the other members still
     * receive its frames.
     */
    @Test
    void s6_2_leader_steps_down_if_no_quorum_responds() {
        Cluster cluster = new Cluster(3, Map.of("election.timeout.ms", "200"));
        cluster.cutOneWay("b", "a");
        cluster.cutOneWay("c", "a");
        cluster.run(1_500);
        assertEquals(1, cluster.leaders().size());
        assertNotEquals(List.of("a"), cluster.leaders());
        cluster.at("b").submit(1, 100);
        cluster.settle();
        assertEquals(List.of(1L), cluster.at("c").delivered);
    }

    /** §6.4: a leader that has been deposed, but has not noticed it yet, answers no read. */
    @Test
    void s6_4_a_deposed_leader_answers_no_read() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.isolate("a");
        List.of("b", "c").forEach(by -> cluster.suspect(by, "a"));
        cluster.run(100, List.of("b", "c"));
        assertEquals(List.of("a", "b"), cluster.leaders(), "both think they lead");
        cluster.at("b").submit(1, 100);
        cluster.settle();

        assertTrue(cluster.at("a").read(11));
        assertTrue(cluster.at("b").read(12));
        cluster.settle();
        assertEquals(Map.of(), cluster.at("a").readable);
        assertEquals(List.of(12L), List.copyOf(cluster.at("b").readable.keySet()));
    }

    /** §6.4: a read at a follower waits until everything that was acknowledged before is delivered there. */
    @Test
    void s6_4_a_read_at_a_follower_sees_what_was_acknowledged_before() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.lose(sent -> sent.to().equals("c") && sent.kind() == MessageKind.APPEND);
        cluster.at("b").submit(1, 100);
        cluster.settle();
        assertEquals(List.of(1L), cluster.at("b").delivered);
        assertEquals(List.of(), cluster.at("c").delivered);

        assertTrue(cluster.at("c").read(5));
        cluster.settle();
        assertFalse(cluster.at("c").readable.containsKey(5L), "c is behind");
        cluster.lose(sent -> false);
        cluster.heal("a", "c");
        cluster.run(100);
        assertEquals(List.of(1L), cluster.at("c").delivered);
        assertEquals(2L, cluster.at("c").readable.get(5L), "the index of the block, behind the view");
    }

    /**
     * §9.6: a partitioned member gets no pre-votes, so its term does not increase, and it does not depose the leader
     * when it is reconnected.
     */
    @Test
    void s9_6_reconnected_member_does_not_depose_the_leader() {
        Cluster cluster = new Cluster(3, Map.of("election.timeout.ms", "200"));
        String term = cluster.at("a").says("term");
        cluster.isolate("c");
        cluster.run(3_000);
        assertEquals("pre_candidate", cluster.at("c").says("role"));
        assertEquals(term, cluster.at("c").says("term"));
        cluster.healAll();
        cluster.run(500);
        assertEquals(List.of("a"), cluster.leaders());
        assertEquals(term, cluster.at("c").says("term"));
        assertEquals("a#1", cluster.at("c").says("leader"));
    }
}
