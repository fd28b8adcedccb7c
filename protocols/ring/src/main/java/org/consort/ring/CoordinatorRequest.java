package org.consort.ring;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.protocol.MemberCodec;

/**
 * A member's request to the coordinator, with its reasons for a view change.
 *
 * @param crashed members that are proven dead
 * @param leaving members that want to leave
 * @param complaints pairs of members in which one member receives nothing from the other
 * @param joiners processes that want to join
 */
record CoordinatorRequest(
        List<MemberId> crashed, List<MemberId> leaving, List<MemberStatus.Pair> complaints, List<Member> joiners) {

    static CoordinatorRequest read(ByteReader in, View view) {
        List<MemberId> crashed = new ArrayList<>();
        List<MemberId> leaving = new ArrayList<>();
        for (Member member : view.members()) {
            int flags = in.getByte();
            if ((flags & 1) != 0) {
                crashed.add(member.id());
            }
            if ((flags & 2) != 0) {
                leaving.add(member.id());
            }
        }
        int pairs = in.count(RingTopology.MEMBER_LIMIT * RingTopology.MEMBER_LIMIT, 2);
        List<MemberStatus.Pair> complaints = new ArrayList<>(pairs);
        for (int i = 0; i < pairs; i++) {
            complaints.add(new MemberStatus.Pair(member(in, view), member(in, view)));
        }
        List<Member> joiners = MemberCodec.readAll(in, RingTopology.MEMBER_LIMIT);
        in.atEnd();
        return new CoordinatorRequest(crashed, leaving, complaints, joiners);
    }

    void applyTo(MemberStatus status, View view, long nowNanos) {
        for (MemberId id : crashed) {
            status.crashed(id);
        }
        for (MemberId id : leaving) {
            status.leaves(id);
        }
        for (MemberStatus.Pair pair : complaints) {
            status.complain(pair, nowNanos);
        }
        for (Member joiner : joiners) {
            status.joins(joiner, nowNanos);
        }
        status.dropKnown(view);
    }

    private static MemberId member(ByteReader in, View view) {
        return view.members().get(RankVector.rank(in, view.size())).id();
    }
}
