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
 * Tracks the status of the other members as seen by this member: which are suspected, which are proven dead, which want
 * to leave or to join, and which pairs can't communicate. The status is kept across views.
 */
final class MemberStatus {

    /** How long communication between two members may fail before one of them is excluded; see {@link BrokenLinks}. */
    static final long TIMEOUT_NANOS = 1_500_000_000L;

    /** A complaint that is not repeated within this time is dropped. */
    private static final long COMPLAINT_TTL_NANOS = 600_000_000L;

    /** A request to join that is not repeated within this time is dropped. */
    private static final long JOIN_REQUEST_TTL_NANOS = 2_000_000_000L;

    /**
     * The time within which all links are expected to be restored after a partition has healed. Links are restored one
     * after the other.
     */
    private static final long RETURN_NANOS = 2_000_000_000L;

    private final Set<MemberId> suspected = new HashSet<>();
    private final Set<MemberId> crashed = new HashSet<>();
    private final Set<MemberId> inContact = new HashSet<>();
    private final Set<MemberId> leaving = new HashSet<>();
    private final Map<MemberId, Joiner> joiners = new LinkedHashMap<>();
    private final Map<Pair, Complaint> complaints = new HashMap<>();

    /**
     * The members that this member has agreed to continue without in this view, and that may not have learned of that
     * decision yet.
     */
    private final Set<MemberId> leftOut = new HashSet<>();

    private long returnUntilNanos = Long.MIN_VALUE;

    /** A complaint that the member {@code reporter} receives nothing from the member {@code target}. */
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

        /** Returns true if the complaint has lasted so long that one of the two members must be excluded. */
        boolean isDue(long nowNanos) {
            return isFresh(nowNanos) && lastNanos - sinceNanos >= TIMEOUT_NANOS;
        }
    }

    /** Records that the group is stalled because too few members are reachable. */
    void stalls() {
        returnUntilNanos = Long.MAX_VALUE;
    }

    /**
     * Returns true if silent members may be about to return, because the group has only just recovered from a stall.
     * This period does not end with the next view, because some members of that view may not have links to each other
     * yet.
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

    /**
     * Records that a member is proven dead. Before it died, that member may have continued without the local member.
     */
    void crashed(MemberId id) {
        crashed.add(id);
        joiners.remove(id);
    }

    /** Records that a dead member took part in no decision that left out the local member. */
    void diedInContact(MemberId id) {
        if (crashed.contains(id)) {
            inContact.add(id);
        }
    }

    void leftOut(MemberId id) {
        leftOut.add(id);
    }

    /**
     * Records that a member has learned of all decisions so far. Returns true if one of those decisions had left that
     * member out.
     */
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

    /** Switches to a new view, and discards the status and the complaints of members that are not in that view. */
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

    /** Discards the join requests of processes that are already in the view. */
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

    /** Returns true if the member is suspected or dead, so that the protocol does not wait for it. */
    boolean isGone(MemberId id) {
        return suspected.contains(id) || crashed.contains(id);
    }

    /** Returns the ranks of the members that are suspected or dead. */
    BitSet gone(View view) {
        BitSet ranks = suspected(view);
        ranks.or(dead(view).all());
        return ranks;
    }

    /**
     * Returns true if the member is suspected or dead, or has been chosen for exclusion because two members have been
     * unable to communicate for too long.
     */
    boolean mustBeExcluded(View view, MemberId id, long nowNanos) {
        return isGone(id)
                || !complaints.isEmpty() && unconnected(view, nowNanos).get(view.rankOf(id));
    }

    /**
     * Returns the ranks of the members that are neither suspected nor dead, but must be excluded so that all other
     * members can communicate with each other.
     */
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

    /**
     * Returns the joiners that have recently requested to join, and whose names are not taken by a member of the view.
     * Suspected and dead members do not block their names.
     */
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

    /** Returns the ranks of the members that the local member suspects. */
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
     * Returns true if two of the given members currently can't communicate, but the complaint is too recent to exclude
     * one of them.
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

    /**
     * Returns true if the member has recently complained about another member, or another member has recently
     * complained about it.
     */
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

    /**
     * Returns a description, for operators, of the pairs of members that can't communicate. The result is empty if
     * there are none.
     */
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

    /**
     * Returns the complaints to report to the coordinator, which are this member's own suspicions and the recent
     * complaints of other members.
     */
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
     * Returns true if a view change is needed, because a member must be excluded or wants to leave, or a process wants
     * to join. Leaves and joins are postponed while any member is bypassed.
     */
    boolean wantsChange(RingTopology ring, long nowNanos) {
        // Do the cheap check first. This method is called after every frame, and usually there is nothing to examine.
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

    /** Returns true if there is a complaint that may lead to an exclusion. */
    boolean hasComplaints() {
        return !complaints.isEmpty();
    }
}
