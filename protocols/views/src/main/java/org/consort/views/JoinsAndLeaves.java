package org.consort.views;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.MemberCodec;

/**
 * Tracks the processes that want to join and the members that want to leave. A request to join is valid for one view
 * only, because the host repeats the request.
 */
final class JoinsAndLeaves {

    private static final int JOINERS_LIMIT = 64;

    private final Map<MemberId, Member> joiners = new LinkedHashMap<>();
    private final Set<MemberId> leavers = new HashSet<>();

    void join(Member joiner, View view) {
        if (!view.contains(joiner.id()) && joiners.size() < JOINERS_LIMIT) {
            joiners.put(joiner.id(), joiner);
        }
    }

    void leave(MemberId leaver) {
        leavers.add(leaver);
    }

    void enter(View view) {
        joiners.clear();
        leavers.removeIf(leaver -> !view.contains(leaver));
    }

    boolean isLeaving(MemberId member) {
        return leavers.contains(member);
    }

    boolean hasJoiners() {
        return !joiners.isEmpty();
    }

    /**
     * Writes the pending joins and this member's leave request into a request for the coordinator.
     *
     * @param leaves true if the sender wants to leave
     * @param attempt the attempt of the ballot for which the sender is frozen; 0 if it is not frozen
     */
    void write(Frame frame, boolean leaves, long attempt) {
        frame.putByte(leaves ? 1 : 0).putLong(attempt);
        MemberCodec.write(frame, List.copyOf(joiners.values()));
    }

    /**
     * Reads another member's request, and adds its joins and its leave request. Returns the attempt of the ballot for
     * which that member is frozen.
     */
    long read(MemberId from, ByteReader in, View view) {
        boolean leaves = in.getFlag();
        long attempt = in.getCounter();
        List<Member> more = MemberCodec.readAll(in, JOINERS_LIMIT);
        in.atEnd();
        if (leaves) {
            leave(from);
        }
        more.forEach(joiner -> join(joiner, view));
        return attempt;
    }

    /**
     * Returns the members of the next view. These are the members that took part in the ballot and are not leaving,
     * followed by at most the same number of joiners, each with the next ordinal. With more joiners, a few crashes
     * could destroy all copies of the latest entries. The coordinator stays if no other member of the last view stays,
     * because joiners alone have none of that view's state. Members that want to leave wait for a later view if,
     * without them, the remaining members would not outnumber the silent members.
     */
    List<Member> next(View view, Set<MemberId> asked, MemberId coordinator, int silent) {
        long staying = asked.stream().filter(id -> !leavers.contains(id)).count();
        boolean mayLeave = view.policy() != View.Policy.MAJORITY || silent == 0 || staying > silent;
        List<Member> members = new ArrayList<>();
        view.members().stream()
                .filter(member -> asked.contains(member.id()) && !(mayLeave && leavers.contains(member.id())))
                .forEach(members::add);
        if (members.isEmpty()) {
            members.add(view.members().get(view.rankOf(coordinator)));
        }
        int limit = 2 * members.size();
        int ordinal = view.nextOrdinal();
        for (Member joiner : joiners.values()) {
            boolean taken = members.stream().anyMatch(member -> member.name().equals(joiner.name()));
            if (!taken && members.size() < limit) {
                members.add(new Member(ordinal++, joiner.id(), joiner.addresses(), joiner.properties()));
            }
        }
        return members;
    }
}
