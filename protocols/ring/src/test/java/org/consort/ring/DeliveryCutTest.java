package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class DeliveryCutTest {

    private static final DeliveryCut.Next NEXT =
            new DeliveryCut.Next(1, 9, List.of(new Member(1, new MemberId("b", 1), Map.of(), Map.of())), new BitSet());

    @Test
    void cut_keeps_every_sequence_number_whose_block_a_survivor_has() {
        FlushReport behind = report(1, List.of(new NumberRange(0, 1)), held(2, 1, 0));
        FlushReport ahead = report(1, List.of(new NumberRange(0, 2), new NumberRange(1, 1)), held(2, 1, 0));
        ViewProposal cut = DeliveryCut.of(Map.of(1, behind, 2, ahead), leaving(0), NEXT);
        assertEquals(List.of(new NumberRange(0, 2), new NumberRange(1, 1)), cut.ranges());
        assertArrayEquals(held(2, 1, 0), cut.neededSeqs(3));
    }

    @Test
    void cut_ends_at_the_first_sequence_number_whose_block_was_lost_with_its_sender() {
        FlushReport only =
                report(5, List.of(new NumberRange(1, 1), new NumberRange(0, 3), new NumberRange(1, 1)), held(2, 2, 0));
        ViewProposal cut = DeliveryCut.of(Map.of(1, only), leaving(0, 2), NEXT);
        assertEquals(List.of(new NumberRange(1, 1), new NumberRange(0, 2)), cut.ranges());
        assertEquals(5, cut.firstNumber());
    }

    @Test
    void cut_includes_the_unsequenced_blocks_of_a_departing_member() {
        FlushReport one = report(1, List.of(new NumberRange(1, 1)), held(0, 1, 4));
        FlushReport two = report(1, List.of(new NumberRange(1, 1)), held(0, 1, 2));
        ViewProposal cut = DeliveryCut.of(Map.of(0, one, 1, two), leaving(2), NEXT);
        assertEquals(List.of(new NumberRange(1, 1), new NumberRange(2, 4)), cut.ranges());
        assertEquals(0, cut.donors()[2]);
    }

    @Test
    void cut_omits_the_blocks_of_a_survivor_that_no_other_member_has_received() {
        FlushReport one = report(1, List.of(), held(3, 1, 0));
        FlushReport two = report(1, List.of(), held(2, 5, 0));
        ViewProposal cut = DeliveryCut.of(Map.of(0, one, 1, two), leaving(2), NEXT);
        assertEquals(List.of(new NumberRange(0, 2), new NumberRange(1, 1)), cut.ranges());
    }

    private static FlushReport report(long first, List<NumberRange> ranges, long[] held) {
        return new FlushReport(first, ranges, new long[held.length], held, new BitSet(), Ballot.NONE, Optional.empty());
    }

    private static long[] held(long... seqs) {
        return seqs;
    }

    private static boolean[] leaving(int... ranks) {
        boolean[] all = new boolean[3];
        for (int rank : ranks) {
            all[rank] = true;
        }
        return all;
    }
}
