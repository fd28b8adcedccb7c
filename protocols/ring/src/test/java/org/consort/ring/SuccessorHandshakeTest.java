package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;

class SuccessorHandshakeTest {

    private static final long MILLI = 1_000_000;
    private static final Member A = new Member(0, new MemberId("a", 1), Map.of(), Map.of());
    private static final Member B = new Member(1, new MemberId("b", 1), Map.of(), Map.of());
    private static final View VIEW = new View(1, 1, 1, View.Policy.MAJORITY, List.of(), 2, List.of(A, B));

    private final List<MemberId> complaints = new ArrayList<>();
    private final SentFrames sent = new SentFrames() {
        @Override
        public void complain(MemberId peer, String why) {
            complaints.add(peer);
        }
    };
    private final RingTopology ring = RingTopology.of(VIEW, A.id(), 1);
    private final ViewLog log = sent.log(ring);
    private final SuccessorSender successor = new SuccessorSender(log, sent);
    private final SuccessorHandshake handshake = new SuccessorHandshake(successor, ring, sent);

    private void tick(long fromMillis, long untilMillis) {
        for (long now = fromMillis; now <= untilMillis; now += 10) {
            handshake.tick(now * MILLI);
        }
    }

    /**
     * A regression test for a bug found with Aeron, whose links take tens of milliseconds to connect. When a member's
     * transport was updated long after the view had started, the member got its successor excluded. The successor was
     * treated as "not entered the view" because it did not answer within the first 50 ms.
     */
    @Test
    void successor_gets_the_full_timeout_on_a_new_link_even_in_an_old_view() {
        handshake.begin(0);
        successor.begin(2, new long[] {0, 0});
        tick(10, 60_000);
        successor.interrupted();
        handshake.sendHello(60_010 * MILLI);
        tick(60_020, 62_900);
        assertEquals(List.of(), complaints);
        tick(62_910, 63_500);
        assertEquals(List.of(B.id()), complaints, "but not forever");
    }

    @Test
    void member_complains_about_a_successor_that_never_enters_the_view() {
        handshake.begin(0);
        tick(10, 2_900);
        assertEquals(List.of(), complaints);
        tick(2_910, 3_100);
        assertEquals(List.of(B.id()), complaints);
    }

    /**
     * Sends a block over a link that breaks at {@code untilMillis}. On the next link, the successor reports that it has
     * {@code held} blocks from this member. The number of the successor's own blocks always increases.
     */
    private void link(long untilMillis, long held) {
        log.take(0, new Block(0, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(8)), 0, 8));
        successor.flush();
        handshake.interrupted(untilMillis * MILLI);
        handshake.sendHello(untilMillis * MILLI);
        handshake.answered(0, new long[] {held, untilMillis}, untilMillis * MILLI);
    }

    /**
     * A regression test for a bug found with a router that dropped only large packets. The successor answered the
     * handshake on each new link, but the group ordered nothing.
     */
    @Test
    void member_complains_about_a_successor_that_answers_handshakes_but_receives_no_blocks() {
        handshake.begin(0);
        handshake.answered(0, new long[] {0, 0}, 0);
        link(60_000, 0);
        assertEquals(List.of(), complaints, "one link can break at any time");
        link(60_900, 0);
        assertEquals(List.of(), complaints, "so can several in a short time");
        link(61_100, 0);
        assertEquals(List.of(B.id()), complaints);

        handshake.tick(64_000 * MILLI);
        assertEquals(2, complaints.size(), "the complaint must last until it has reached the coordinator");
        handshake.tick(65_000 * MILLI);
        assertEquals(2, complaints.size(), "a link that stays up may work again");
    }

    @Test
    void member_does_not_complain_about_a_successor_that_makes_progress_on_each_link() {
        handshake.begin(0);
        handshake.answered(0, new long[] {0, 0}, 0);
        for (long i = 1; i < 10; i++) {
            link(2_000 * i, i - 1);
        }
        assertEquals(List.of(), complaints);
    }
}
