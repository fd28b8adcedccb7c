package org.consort.ring;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * What one member holds when it freezes: the answer to a flush.
 *
 * @param firstNumber the first number that it still knows
 * @param ranges the order from there on
 * @param releasedSeqs by rank of the origin: the last block before {@code firstNumber}
 * @param heldSeqs by rank of the origin: the last block held
 * @param diedInContact by rank: dead members that took part in no decision without the sender
 * @param acceptedBallot ballot of the last proposal that it accepted, {@link Ballot#NONE} if none
 * @param accepted that proposal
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

    /** The last number it knows. */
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
