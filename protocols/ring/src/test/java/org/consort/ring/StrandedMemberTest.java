package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.junit.jupiter.api.Test;

class StrandedMemberTest {

    private static final long SECOND = 1_000_000_000L;
    private static final Member A = new Member(0, new MemberId("a", 1), Map.of(), Map.of());
    private static final Member B = new Member(1, new MemberId("b", 1), Map.of(), Map.of());

    private final SentFrames sent = new SentFrames();
    private final MemberStatus status = new MemberStatus();

    @Test
    void under_last_survivor_a_member_gives_up_on_missing_blocks_that_no_reachable_member_has() {
        RingTopology ring = ring(View.Policy.LAST_SURVIVOR);
        ViewChangeAcceptor acceptor = stranded(ring);
        StrandedMember stranded = new StrandedMember(acceptor, ring, status, sent);
        assertFalse(stranded.isGivenUp(0));
        status.suspect(A.id(), true);
        assertTrue(stranded.isGivenUp(1));
        assertFalse(acceptor.isStranded());
    }

    @Test
    void under_majority_a_member_keeps_waiting_for_missing_blocks_and_reports_that_it_is_stalled() {
        RingTopology ring = ring(View.Policy.MAJORITY);
        StrandedMember stranded = new StrandedMember(stranded(ring), ring, status, sent);
        status.suspect(A.id(), true);
        assertFalse(stranded.isGivenUp(0));
        assertEquals("", sent.stalled);
        assertFalse(stranded.isGivenUp(2 * SECOND));
        assertTrue(sent.stalled.startsWith("view 1 has ended"), sent.stalled);
    }

    private static RingTopology ring(View.Policy policy) {
        return RingTopology.of(new View(1, 1, 1, policy, List.of(), 2, List.of(A, B)), B.id(), 1);
    }

    /**
     * Returns B's acceptor in the stranded state: B has learned that the view ends with a block from A, but does not
     * have that block.
     */
    private ViewChangeAcceptor stranded(RingTopology ring) {
        ViewChangeAcceptor acceptor = new ViewChangeAcceptor(sent.log(ring), new ViewChangeSender(ring, sent), status);
        acceptor.decide(
                new ViewProposal(
                        1, 2, List.of(A, B), new BitSet(), 1, List.of(new NumberRange(0, 1)), new long[2], new int[2]),
                0);
        assertTrue(acceptor.isStranded());
        return acceptor;
    }
}
