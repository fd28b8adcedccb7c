package org.consort.ring;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * A member's response to a flush during a view change. It describes the order and the blocks that the member holds when
 * it stops ordering (freezes).
 *
 * @param firstNumber the first block number that the member has not discarded
 * @param ranges the order of the blocks from {@code firstNumber} on
 * @param releasedSeqs for each origin's rank, the sequence number of its last block before {@code firstNumber}
 * @param heldSeqs for each origin's rank, the sequence number of its last block that the member holds
 * @param diedInContact the ranks of the dead members that took part in no decision that left out the reporting member
 * @param acceptedBallot the ballot of the last proposal that the member has accepted, or {@link Ballot#NONE} if it has
 *     accepted none
 * @param accepted the last proposal that the member has accepted
 */
record FlushReport(
        long firstNumber,
        List<NumberRange> ranges,
        long[] releasedSeqs,
        long[] heldSeqs,
        BitSet diedInContact,
        Ballot acceptedBallot,
        Optional<ViewProposal> accepted) {

    static FlushReport of(ViewLog log, BitSet diedInContact, Ballot acceptedBallot, Optional<ViewProposal> accepted) {
        BlockOrder numbers = log.numbers();
        int members = log.ring().size();
        long[] released = new long[members];
        long[] held = new long[members];
        for (int rank = 0; rank < members; rank++) {
            released[rank] = log.origin(rank).released();
            held[rank] = log.origin(rank).held();
        }
        long first = numbers.forgotten() + 1;
        List<NumberRange> ranges = NumberRange.of(numbers, first, numbers.known());
        return new FlushReport(first, ranges, released, held, diedInContact, acceptedBallot, accepted);
    }

    /** Returns the last block number that the reporting member knows. */
    long lastNumber() {
        long last = firstNumber - 1;
        for (NumberRange range : ranges) {
            last += range.count();
        }
        return last;
    }

    void write(Frame frame) {
        frame.putLong(firstNumber);
        NumberRange.write(frame, ranges);
        RankVector.write(frame, releasedSeqs);
        RankVector.write(frame, heldSeqs);
        RankVector.writeRanks(frame, diedInContact, heldSeqs.length);
        frame.putInt(acceptedBallot.attempt()).putInt(acceptedBallot.coordinator());
        if (accepted.isPresent()) {
            accepted.get().write(frame);
        }
    }

    static FlushReport read(ByteReader in, int members) {
        long first = in.getCounter();
        List<NumberRange> ranges = NumberRange.read(in, members);
        long[] released = RankVector.read(in, members);
        long[] held = RankVector.read(in, members);
        BitSet diedInContact = RankVector.readRanks(in, members);
        Ballot ballot = new Ballot(in.getInt(), in.getInt());
        in.check(first > 0 && ballot.attempt() >= 0, "a report out of range");
        Optional<ViewProposal> accepted =
                ballot.isNone() ? Optional.empty() : Optional.of(ViewProposal.read(in, members));
        return new FlushReport(first, ranges, released, held, diedInContact, ballot, accepted);
    }
}
