package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * What this member knows about the others: whom it suspects, who is proven dead, who wants to leave or to join, and
 * which two can't hear each other. It is kept across views.
 */
final class MemberStatus {

    /** How long two members may fail to hear each other before one of them is excluded, see {@link BrokenLinks}. */
    static final long TIMEOUT_NANOS = 1_500_000_000L;

    /** A complaint that is not repeated within this time is dropped. */
    private static final long COMPLAINT_TTL_NANOS = 600_000_000L;

    /** A request to join that is not repeated within this time is dropped. */
    private static final long JOIN_REQUEST_TTL_NANOS = 2_000_000_000L;

    /** When a partition heals, links come back one after the other, within this time. */
    private static final long RETURN_NANOS = 2_000_000_000L;

    private final Set<MemberId> suspected = new HashSet<>();
    private final Set<MemberId> crashed = new HashSet<>();
    private final Set<MemberId> inContact = new HashSet<>();
    private final Set<MemberId> leaving = new HashSet<>();
    private final Map<MemberId, Joiner> joiners = new LinkedHashMap<>();
    private final Map<Pair, Complaint> complaints = new HashMap<>();

    /** Members without which this one has agreed to continue in this view, and which may not know of it yet. */
    private final Set<MemberId> leftOut = new HashSet<>();

    private long returnUntilNanos = Long.MIN_VALUE;

    /** One member that does not hear another. */
    record Pair(MemberId reporter, MemberId target) {
        boolean isOf(View view) {
            return view.contains(reporter) && view.contains(target);
        }
    }

    private record Joiner(Member member, long requestedNanos) {}

    private record Complaint(long sinceNanos, long lastNanos) {
        boolean isFresh(long nowNanos) {
            return nowNanos - lastNanos < COMPLAINT_TTL_NANOS;
        }

        /** Whether it has lasted for so long that one of the two members is excluded. */
        boolean isDue(long nowNanos) {
            return isFresh(nowNanos) && lastNanos - sinceNanos >= TIMEOUT_NANOS;
        }
    }

    /** Too few members can be reached. */
    void stalls() {
        returnUntilNanos = Long.MAX_VALUE;
    }

    /**
     * Whether silent members may be about to return, since too few could be reached shortly before. This does not end
     * with the next view: not all of its members may have links with each other yet.
     */
    boolean mayReturn(long nowNanos) {
        if (returnUntilNanos == Long.MAX_VALUE) {
            returnUntilNanos = nowNanos + RETURN_NANOS;
        }
        return nowNanos < returnUntilNanos;
    }

    void suspect(MemberId id, boolean suspects) {
        if (suspects) {
            suspected.add(id);
        } else {
            suspected.remove(id);
        }
    }

    /** A member is proven dead. It may have continued without this one before. */
    void crashed(MemberId id) {
        crashed.add(id);
        joiners.remove(id);
    }

    /** A dead member took part in no decision without this one. */
    void diedInContact(MemberId id) {
        if (crashed.contains(id)) {
            inContact.add(id);
        }
    }

    void leftOut(MemberId id) {
        leftOut.add(id);
    }

    /** A member has passed all decisions so far. Returns true if one of them had left it out. */
    boolean includes(MemberId id) {
        return leftOut.remove(id);
    }

    boolean isLeftOut(MemberId id) {
        return leftOut.contains(id);
    }

    boolean hasLeftOut() {
        return !leftOut.isEmpty();
    }

    void leaves(MemberId id) {
        leaving.add(id);
    }

    void joins(Member member, long nowNanos) {
        if (!crashed.contains(member.id())) {
            joiners.put(member.id(), new Joiner(member, nowNanos));
        }
    }

    void complain(Pair pair, long nowNanos) {
        Complaint old = complaints.get(pair);
        long since = old != null && old.isFresh(nowNanos) ? old.sinceNanos : nowNanos;
        complaints.put(pair, new Complaint(since, nowNanos));
    }

    /** Enters a view, and forgets members and complaints that it does not concern. */
    void enter(View view) {
        keepMembers(suspected, view);
        keepMembers(crashed, view);
        inContact.retainAll(crashed);
        keepMembers(leaving, view);
        leftOut.clear();
        dropKnown(view);
        for (Pair pair : List.copyOf(complaints.keySet())) {
            if (!pair.isOf(view)) {
                complaints.remove(pair);
            }
        }
    }

    private static void keepMembers(Set<MemberId> ids, View view) {
        for (MemberId id : List.copyOf(ids)) {
            if (!view.contains(id)) {
                ids.remove(id);
            }
        }
    }

    /** Forgets joiners that are in the view already. */
    void dropKnown(View view) {
        for (MemberId id : List.copyOf(joiners.keySet())) {
            if (view.contains(id)) {
                joiners.remove(id);
            }
        }
    }

    boolean isCrashed(MemberId id) {
        return crashed.contains(id);
    }

    boolean hasDiedInContact(MemberId id) {
        return inContact.contains(id);
    }

    boolean isLeaving(MemberId id) {
        return leaving.contains(id);
    }

    /** True if suspected or dead: nobody waits for such a member. */
    boolean isGone(MemberId id) {
        return suspected.contains(id) || crashed.contains(id);
    }

    /** By rank: the members that are suspected or dead. */
    BitSet gone(View view) {
        BitSet ranks = suspected(view);
        ranks.or(dead(view).all());
        return ranks;
    }

    /** Gone, or left out because two members have not heard each other for too long. */
    boolean mustBeExcluded(View view, MemberId id, long nowNanos) {
        return isGone(id)
                || !complaints.isEmpty() && unconnected(view, nowNanos).get(view.rankOf(id));
    }

    /** By rank: members that are not gone, but without which the others can all hear each other. */
    private BitSet unconnected(View view, long nowNanos) {
        List<BrokenLinks.Pair> broken = new ArrayList<>();
        for (Map.Entry<Pair, Complaint> entry : complaints.entrySet()) {
            Pair pair = entry.getKey();
            if (entry.getValue().isDue(nowNanos)
                    && pair.isOf(view)
                    && !isGone(pair.reporter())
                    && !isGone(pair.target())) {
                broken.add(new BrokenLinks.Pair(view.rankOf(pair.reporter()), view.rankOf(pair.target())));
            }
        }
        return broken.isEmpty() ? new BitSet() : BrokenLinks.without(broken);
    }

    /** Joiners with a recent request, whose names are free in a view without suspected and dead members. */
    List<Member> joiners(View view, long nowNanos) {
        List<Member> waiting = new ArrayList<>();
        for (Joiner joiner : joiners.values()) {
            Member member = joiner.member();
            Optional<Member> namesake = view.member(member.name());
            if (nowNanos - joiner.requestedNanos < JOIN_REQUEST_TTL_NANOS
                    && !isGone(member.id())
                    && (namesake.isEmpty() || isGone(namesake.get().id()))) {
                waiting.add(member);
            }
        }
        return waiting;
    }

    /** By rank: the members that this one suspects. */
    BitSet suspected(View view) {
        BitSet ranks = new BitSet();
        for (MemberId id : suspected) {
            int rank = view.rankOf(id);
            if (rank >= 0) {
                ranks.set(rank);
            }
        }
        return ranks;
    }

    /**
     * Whether two of these members do not hear each other at the moment, and it is too early to exclude one of them.
     */
    boolean isUndecided(View view, BitSet ranks, long nowNanos) {
        for (Map.Entry<Pair, Complaint> entry : complaints.entrySet()) {
            Pair pair = entry.getKey();
            if (entry.getValue().isFresh(nowNanos)
                    && !entry.getValue().isDue(nowNanos)
                    && pair.isOf(view)
                    && ranks.get(view.rankOf(pair.reporter()))
                    && ranks.get(view.rankOf(pair.target()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a member has recently complained about another, or another of it. */
    boolean isDisputed(MemberId id, long nowNanos) {
        for (Map.Entry<Pair, Complaint> entry : complaints.entrySet()) {
            Pair pair = entry.getKey();
            if (entry.getValue().isFresh(nowNanos)
                    && (pair.reporter().equals(id) || pair.target().equals(id))) {
                return true;
            }
        }
        return false;
    }

    /** The members that do not hear each other, for operators; empty if there are none. */
    String brokenLinks(View view, long nowNanos) {
        List<String> pairs = new ArrayList<>();
        for (Map.Entry<Pair, Complaint> entry : complaints.entrySet()) {
            Pair pair = entry.getKey();
            if (entry.getValue().isDue(nowNanos) && pair.isOf(view)) {
                pairs.add(pair.reporter().name() + " gets no response from "
                        + pair.target().name());
            }
        }
        return String.join(", ", pairs);
    }

    /** The members that are proven dead. */
    DeadRanks dead(View view) {
        BitSet all = new BitSet();
        BitSet together = new BitSet();
        for (int rank = 0; rank < view.size(); rank++) {
            MemberId id = view.members().get(rank).id();
            all.set(rank, crashed.contains(id));
            together.set(rank, inContact.contains(id));
        }
        return new DeadRanks(all, together);
    }

    /** The complaints to report to the coordinator: this member's own suspicions, and complaints of others. */
    List<Pair> complaints(MemberId self, long nowNanos) {
        List<Pair> all = new ArrayList<>();
        for (MemberId id : suspected) {
            all.add(new Pair(self, id));
        }
        for (Map.Entry<Pair, Complaint> entry : complaints.entrySet()) {
            if (entry.getValue().isFresh(nowNanos)) {
                all.add(entry.getKey());
            }
        }
        return all;
    }

    /**
     * True if a member must be excluded or wants to leave, or a process wants to join. The last two wait while a member
     * is bypassed.
     */
    boolean wantsChange(RingTopology ring, long nowNanos) {
        // Called after every frame: most of the time there is nothing to check.
        return hasAnything() && isConcerned(ring.view(), !ring.hasBypassed(), nowNanos);
    }

    private boolean hasAnything() {
        return !suspected.isEmpty()
                || !crashed.isEmpty()
                || !leaving.isEmpty()
                || !joiners.isEmpty()
                || !complaints.isEmpty();
    }

    private boolean isConcerned(View view, boolean isComplete, long nowNanos) {
        for (Member member : view.members()) {
            if (isComplete && isLeaving(member.id()) || mustBeExcluded(view, member.id(), nowNanos)) {
                return true;
            }
        }
        return isComplete && !joiners(view, nowNanos).isEmpty();
    }

    /** True while a complaint may become due. */
    boolean hasComplaints() {
        return !complaints.isEmpty();
    }
}
