package org.consort.views;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.MemberCodec;

/**
 * A proposal for the end of a view.
 *
 * @param view the next view
 * @param cut the delivery cut: what is delivered before the next view
 */
record ViewProposal(View view, byte[] cut) {

    private static final int MEMBERS_LIMIT = 1 << 10;

    /** Returns a copy of this proposal with the given timeline ID. */
    ViewProposal onTimeline(long timeline) {
        View other = new View(
                timeline,
                view.number(),
                view.index(),
                view.policy(),
                view.quorumOf(),
                view.nextOrdinal(),
                view.members());
        return new ViewProposal(other, cut);
    }

    void write(Frame frame) {
        frame.putLong(view.timeline()).putLong(view.number()).putLong(view.index());
        frame.putByte(view.policy().ordinal()).putInt(view.nextOrdinal());
        frame.putInt(view.quorumOf().size());
        for (String name : view.quorumOf()) {
            byte[] bytes = name.getBytes(java.nio.charset.StandardCharsets.UTF_8);
            frame.putInt(bytes.length).putCopy(ByteBuffer.wrap(bytes));
        }
        MemberCodec.write(frame, view.members());
        write(frame, cut);
    }

    static ViewProposal read(ByteReader in, BlockOrdering ordering) {
        long timeline = in.getLong();
        long number = in.getCounter();
        long index = in.getCounter();
        int policy = in.getByte();
        in.check(policy < View.Policy.values().length, "a policy out of range");
        int nextOrdinal = in.getOrdinal();
        List<String> quorumOf = new ArrayList<>();
        for (int left = in.count(MEMBERS_LIMIT, Integer.BYTES); left > 0; left--) {
            quorumOf.add(in.getText());
        }
        List<Member> members = MemberCodec.readAll(in, MEMBERS_LIMIT);
        in.check(!members.isEmpty(), "a view without members");
        View view = new View(timeline, number, index, View.Policy.values()[policy], quorumOf, nextOrdinal, members);
        return new ViewProposal(view, readHoldings(in, ordering));
    }

    static void write(Frame frame, byte[] holdings) {
        frame.putInt(holdings.length).putCopy(ByteBuffer.wrap(holdings));
    }

    /**
     * Reads the encoded holdings (the undelivered blocks of a member), and has the {@code BlockOrdering} validate them.
     */
    static byte[] readHoldings(ByteReader in, BlockOrdering ordering) {
        byte[] holdings = in.getBytes(BlockOrdering.HOLDINGS_LIMIT_BYTES);
        ordering.check(holdings);
        return holdings;
    }
}
