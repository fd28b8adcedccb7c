package org.consort.ring;

import java.util.BitSet;
import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.MemberCodec;

/**
 * A Paxos proposal for the end of a ring. It consists of the blocks to deliver before the next ring (the cut), and the
 * members of that next ring. Only one proposal is decided for each ring, no matter which member proposed it. If the
 * members stay the same, the view does not change.
 *
 * @param timeline the timeline of the next view
 * @param nextOrdinal the next ordinal of the next view
 * @param members the members of the next view
 * @param bypassed the members that the next ring bypasses, by their ranks in the next view
 * @param firstNumber the block number at which {@code ranges} begin; all members of the ring hold all earlier blocks
 *     and their order
 * @param ranges the rest of the total order, up to the end of the ring
 * @param baseSeqs for each origin's rank, the sequence number of its last block before {@code firstNumber}
 * @param donors for each origin's rank, the rank of a member that holds all of that origin's blocks in the cut
 */
record ViewProposal(
        long timeline,
        int nextOrdinal,
        List<Member> members,
        BitSet bypassed,
        long firstNumber,
        List<NumberRange> ranges,
        long[] baseSeqs,
        int[] donors) {

    /** Returns, for each origin's rank, the sequence number of its last block that this proposal delivers. */
    long[] neededSeqs(int size) {
        long[] needed = java.util.Arrays.copyOf(baseSeqs, size);
        for (NumberRange range : ranges) {
            needed[range.origin()] += range.count();
        }
        return needed;
    }

    /**
     * Returns a copy of this proposal in which the given member is the donor of all blocks. A member that has accepted
     * a proposal holds all of its blocks.
     */
    ViewProposal from(int donor) {
        int[] all = new int[donors.length];
        java.util.Arrays.fill(all, donor);
        return new ViewProposal(timeline, nextOrdinal, members, bypassed, firstNumber, ranges, baseSeqs, all);
    }

    /** Returns a copy of this proposal with the given timeline ID. */
    ViewProposal onTimeline(long other) {
        return new ViewProposal(other, nextOrdinal, members, bypassed, firstNumber, ranges, baseSeqs, donors);
    }

    /** True if the next ring belongs to the same view. */
    boolean keeps(View view) {
        return timeline == view.timeline() && nextOrdinal == view.nextOrdinal() && members.size() == view.size();
    }

    View nextView(View last, long index) {
        return new View(timeline, last.number() + 1, index, last.policy(), last.quorumOf(), nextOrdinal, members);
    }

    boolean contains(MemberId id) {
        for (Member member : members) {
            if (member.id().equals(id)) {
                return true;
            }
        }
        return false;
    }

    void write(Frame frame) {
        frame.putLong(timeline).putInt(nextOrdinal);
        MemberCodec.write(frame, members);
        RankVector.writeRanks(frame, bypassed, members.size());
        frame.putLong(firstNumber);
        NumberRange.write(frame, ranges);
        RankVector.write(frame, baseSeqs);
        for (int donor : donors) {
            frame.putByte(donor);
        }
    }

    static ViewProposal read(ByteReader in, int size) {
        long timeline = in.getLong();
        int nextOrdinal = in.getInt();
        List<Member> members = MemberCodec.readAll(in, RingTopology.MEMBER_LIMIT);
        in.check(!members.isEmpty(), "a view without members");
        BitSet bypassed = RankVector.readRanks(in, members.size());
        in.check(2 * bypassed.cardinality() < members.size(), "a ring without a majority of its view");
        long first = in.getCounter();
        List<NumberRange> ranges = NumberRange.read(in, size);
        long[] base = RankVector.read(in, size);
        int[] donors = new int[size];
        for (int rank = 0; rank < size; rank++) {
            donors[rank] = RankVector.rank(in, size);
        }
        return new ViewProposal(timeline, nextOrdinal, members, bypassed, first, ranges, base, donors);
    }
}
