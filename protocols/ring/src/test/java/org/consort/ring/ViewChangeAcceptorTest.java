package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.consort.Delivery;
import org.consort.View;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;

class ViewChangeAcceptorTest {

    private static final long MILLI = 1_000_000;
    private static final Ballot LOW = new Ballot(1, 0);
    private static final Ballot HIGH = new Ballot(1, 1);

    private final View view = QuorumTest.view(View.Policy.MAJORITY, 3);
    private final SentFrames sent = new SentFrames();
    private final RingTopology ring =
            RingTopology.of(view, view.members().get(2).id(), RingSettings.ALL);
    private final ViewLog log = sent.log(ring);
    private final ViewChangeAcceptor acceptor =
            new ViewChangeAcceptor(log, new ViewChangeSender(ring, sent), new MemberStatus());

    /**
     * A regression test for a bug found in a simulation of complete nodes (consistency, seed 962): two coordinators
     * decided different views.
     */
    @Test
    void proposal_waiting_for_blocks_is_no_longer_accepted_after_a_higher_ballot_is_promised() {
        acceptor.propose(0, LOW, oneBlockOf(0), 1);
        acceptor.flush(1, HIGH);
        assertEquals(List.of(MessageKind.FETCH, MessageKind.REPORT), sent.kinds);
        log.append(0, new Block(0, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(8)), 0, 8));
        acceptor.proceedIfWaiting(2);
        assertTrue(acceptor.report().accepted().isEmpty(), "the report said so");
        assertEquals(List.of(MessageKind.FETCH, MessageKind.REPORT), sent.kinds);
    }

    @Test
    void proposal_waiting_for_blocks_is_accepted_when_the_blocks_arrive() {
        acceptor.propose(0, LOW, oneBlockOf(0), 1);
        log.append(0, new Block(0, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(8)), 0, 8));
        acceptor.proceedIfWaiting(2);
        assertEquals(LOW, acceptor.report().acceptedBallot());
        assertEquals(List.of(MessageKind.FETCH, MessageKind.ACCEPT), sent.kinds);
    }

    @Test
    void a_proposal_of_a_lower_ballot_than_promised_is_refused() {
        acceptor.flush(1, HIGH);
        acceptor.propose(0, LOW, new ViewChangeAcceptor.AcceptRequest(nothing(), new BitSet()), 1);
        assertTrue(acceptor.report().accepted().isEmpty());
        assertEquals(List.of(MessageKind.REPORT, MessageKind.REFUSE), sent.kinds);
    }

    /** The coordinator repeats its proposal until it is accepted, and the blocks may take a second on a slow link. */
    @Test
    void missing_blocks_are_requested_from_each_member_at_most_once_per_second() {
        for (long millis = 0; millis < 900; millis += 10) {
            acceptor.propose(0, LOW, oneBlockOf(0), millis * MILLI);
        }
        acceptor.decide(oneBlockOf(0).proposal(), 900 * MILLI);
        assertEquals(List.of(MessageKind.FETCH, MessageKind.FETCH), sent.kinds);

        acceptor.proceedIfWaiting(1_100 * MILLI);
        assertEquals(3, sent.kinds.size());
    }

    @Test
    void proposal_with_a_higher_ballot_requests_the_missing_blocks_again_without_delay() {
        acceptor.propose(0, LOW, oneBlockOf(0), 1);
        acceptor.propose(1, HIGH, oneBlockOf(0), 2);
        assertEquals(List.of(MessageKind.FETCH, MessageKind.FETCH), sent.kinds);
    }

    private ViewProposal nothing() {
        return new ViewProposal(7, 3, view.members(), new BitSet(), 1, List.of(), new long[3], new int[3]);
    }

    private ViewChangeAcceptor.AcceptRequest oneBlockOf(int origin) {
        List<NumberRange> ranges = List.of(new NumberRange(origin, 1));
        return new ViewChangeAcceptor.AcceptRequest(
                new ViewProposal(7, 3, view.members(), new BitSet(), 1, ranges, new long[3], new int[3]), new BitSet());
    }
}
