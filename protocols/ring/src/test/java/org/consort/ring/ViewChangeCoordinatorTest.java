package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.junit.jupiter.api.Test;

class ViewChangeCoordinatorTest {

    private static final List<Member> MEMBERS =
            List.of(member(0, "a"), member(1, "b"), member(2, "c"), member(3, "d"), member(4, "e"));
    private static final View VIEW = new View(7, 1, 1, View.Policy.LAST_SURVIVOR, List.of(), 5, MEMBERS);
    private static final FlushReport NOTHING =
            new FlushReport(1, List.of(), new long[5], new long[5], new BitSet(), Ballot.NONE, Optional.empty());
    private static final Ballot FIRST = new Ballot(1, 0);

    private final SentFrames sent = new SentFrames();
    private final RingTopology ring = RingTopology.of(VIEW, id(0), 4);
    private final MemberStatus status = new MemberStatus();
    private final ViewChangeAcceptor acceptor = sent.acceptor(ring, status);
    private final ViewChangeCoordinator coordinator = sent.coordinator(acceptor, ring, status, 4);

    @Test
    void view_accepted_by_a_majority_stays_on_the_same_timeline() {
        proposeToTheLivingThree();
        coordinator.accept(1, FIRST, 1);
        assertTrue(acceptor.settled().isEmpty());
        coordinator.accept(2, FIRST, 2);
        assertEquals(7, acceptor.settled().orElseThrow().timeline());
    }

    /**
     * A regression test for a bug that the simulator found (complete nodes, seed 2816): the other members, which were
     * also a majority, had decided a different view on the same timeline.
     */
    @Test
    void under_last_survivor_a_minority_that_decides_an_accepted_proposal_starts_a_new_timeline() {
        proposeToTheLivingThree();
        status.suspect(id(1), true);
        status.suspect(id(2), true);
        coordinator.step(1);
        ViewProposal settled = acceptor.settled().orElseThrow();
        assertEquals(List.of(MEMBERS.get(0), MEMBERS.get(1), MEMBERS.get(2)), settled.members());
        assertNotEquals(7, settled.timeline());
    }

    /**
     * A regression test for a bug that the protocol simulator found (seed 1838543083718728): the coordinator never
     * stopped asking the dead member for its blocks.
     */
    @Test
    void view_change_drops_the_blocks_of_a_leaving_member_that_crashes_after_its_report() {
        View view = new View(7, 1, 1, View.Policy.MAJORITY, List.of(), 2, MEMBERS.subList(0, 2));
        RingTopology two = RingTopology.of(view, id(0), 1);
        ViewChangeAcceptor one = sent.acceptor(two, status);
        ViewChangeCoordinator leads = sent.coordinator(one, two, status, 1);
        status.leaves(id(1));
        leads.begin(Ballot.NONE, 0);
        leads.report(1, FIRST, holding(1, 3), 1);
        assertTrue(sent.kinds.contains(MessageKind.FETCH), "its blocks were needed");

        status.crashed(id(1));
        leads.step(2);

        assertEquals(List.of(MEMBERS.get(0)), one.settled().orElseThrow().members());
    }

    /**
     * Otherwise, after a partition heals, a few members could form a view and keep the state, while all other members
     * discard their state to rejoin.
     */
    @Test
    void suspected_members_that_reply_do_not_count_towards_the_quorum_of_a_view_that_omits_them() {
        View view = new View(7, 1, 1, View.Policy.MAJORITY, List.of(), 4, MEMBERS.subList(0, 4));
        RingTopology four = RingTopology.of(view, id(0), 3);
        ViewChangeAcceptor one = sent.acceptor(four, status);
        ViewChangeCoordinator leads = sent.coordinator(one, four, status, 3);
        FlushReport nothing =
                new FlushReport(1, List.of(), new long[4], new long[4], new BitSet(), Ballot.NONE, Optional.empty());
        status.suspect(id(2), true);
        status.suspect(id(3), true);
        leads.begin(Ballot.NONE, 0);
        for (int rank = 1; rank < 4; rank++) {
            leads.report(rank, FIRST, nothing, 0);
        }
        assertTrue(one.settled().isEmpty(), "two of four");

        status.suspect(id(2), false);
        leads.report(2, FIRST, nothing, 1);
        leads.accept(1, FIRST, 1);
        leads.accept(2, FIRST, 1);
        assertTrue(one.settled().isEmpty(), "the fourth may come back, too");

        long later = 2_100_000_000L;
        leads.step(later);
        leads.accept(1, FIRST, later);
        leads.accept(2, FIRST, later);

        assertEquals(MEMBERS.subList(0, 3), one.settled().orElseThrow().members());
    }

    private static FlushReport holding(int origin, long blocks) {
        long[] held = new long[2];
        held[origin] = blocks;
        return new FlushReport(1, List.of(), new long[2], held, new BitSet(), Ballot.NONE, Optional.empty());
    }

    private void proposeToTheLivingThree() {
        status.suspect(id(3), true);
        status.suspect(id(4), true);
        coordinator.begin(Ballot.NONE, 0);
        coordinator.report(1, FIRST, NOTHING, 0);
        coordinator.report(2, FIRST, NOTHING, 0);
    }

    private static MemberId id(int rank) {
        return MEMBERS.get(rank).id();
    }

    private static Member member(int ordinal, String name) {
        return new Member(ordinal, new MemberId(name, 1), Map.of(), Map.of());
    }
}
