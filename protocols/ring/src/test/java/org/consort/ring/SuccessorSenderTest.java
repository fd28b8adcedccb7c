package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.junit.jupiter.api.Test;

class SuccessorSenderTest {

    private static final Member A = new Member(0, new MemberId("a", 1), Map.of(), Map.of());
    private static final Member B = new Member(1, new MemberId("b", 1), Map.of(), Map.of());
    private static final View VIEW = new View(1, 1, 1, View.Policy.MAJORITY, List.of(), 2, List.of(A, B));

    private final SentFrames sent = new SentFrames();
    private final ViewLog log = sent.log(RingTopology.of(VIEW, A.id(), 1));
    private final SuccessorSender successor = new SuccessorSender(log, sent);

    @Test
    void sender_accepts_the_reply_to_its_hello_and_an_initial_unsolicited_reply() {
        successor.hello();
        assertTrue(successor.awaits(0));
        assertTrue(successor.awaits(1));
        assertFalse(successor.awaits(2));
    }

    /**
     * A regression test for a bug that the protocol simulator found (seed 1838540826502759). A stale reply reported
     * what the successor had before the link broke, but the successor had received more blocks since. The sender had
     * already released those blocks because all members had them, and then tried to send them again.
     */
    @Test
    void sender_ignores_a_stale_reply_from_a_link_that_has_broken() {
        successor.hello();
        successor.interrupted();
        assertFalse(successor.awaits(0));
        assertFalse(successor.awaits(1));
        successor.hello();
        assertFalse(successor.awaits(1));
    }
}
