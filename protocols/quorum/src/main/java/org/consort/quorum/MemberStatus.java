package org.consort.quorum;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * Tracks the status of the other members as seen by this member: which are suspected, which are proven dead, which have
 * left, and which have asked to join or to leave.
 */
final class MemberStatus {

    /** A request to join that is not repeated within this time is dropped. */
    private static final long JOIN_REQUEST_TTL_NANOS = 2_000_000_000L;

    private static final int DEPARTED_LIMIT = 256;
    private static final int JOINER_LIMIT = 64;

    private record Joiner(Member member, long requestedNanos) {}

    private final Set<MemberId> suspected = new HashSet<>();
    private final Set<MemberId> crashed = new HashSet<>();
    private final Set<MemberId> neverEntered = new HashSet<>();
    private final Set<MemberId> leaving = new HashSet<>();
    private final Set<MemberId> departed = new LinkedHashSet<>();
    private final Map<MemberId, Joiner> joiners = new LinkedHashMap<>();
    private long changes;

    /** Returns a counter that increases with each change of a member's status. */
    long changes() {
        return changes;
    }

    /** Records that the set of other processes that are in contact with this member has changed. */
    void replicasChanged() {
        changes++;
    }

    void suspect(MemberId id, boolean suspects) {
        changes++;
        if (suspects) {
            suspected.add(id);
        } else {
            suspected.remove(id);
        }
    }

    void crashed(MemberId id) {
        changes++;
        crashed.add(id);
        joiners.remove(id);
    }

    /** Records that a member died before it had responded to any other member. */
    void neverEntered(MemberId id) {
        changes++;
        neverEntered.add(id);
    }

    void leaves(MemberId id) {
        changes++;
        leaving.add(id);
    }

    void joins(Member member, long nowNanos) {
        changes++;
        boolean known = joiners.containsKey(member.id());
        if (!crashed.contains(member.id()) && (known || joiners.size() < JOINER_LIMIT)) {
            joiners.put(member.id(), new Joiner(member, nowNanos));
        }
    }

    /**
     * Updates the status for a newly committed view. Members of the previous view that are not in the new view are
     * marked as departed.
     */
    void enter(View before, View view) {
        changes++;
        for (Member member : before.members()) {
            if (!view.contains(member.id())) {
                departed.add(member.id());
                suspected.remove(member.id());
                leaving.remove(member.id());
            }
        }
        while (departed.size() > DEPARTED_LIMIT) {
            MemberId oldest = departed.iterator().next();
            departed.remove(oldest);
            crashed.remove(oldest);
            neverEntered.remove(oldest);
        }
        for (Member member : view.members()) {
            joiners.remove(member.id());
        }
    }

    boolean isCrashed(MemberId id) {
        return crashed.contains(id);
    }

    /** Returns true if the member is dead, and has never voted or acknowledged an entry. */
    boolean hasNeverEntered(MemberId id) {
        return neverEntered.contains(id);
    }

    boolean isLeaving(MemberId id) {
        return leaving.contains(id);
    }

    /** Returns true if the process was a member of an earlier view, and has since been removed. */
    boolean isDeparted(MemberId id) {
        return departed.contains(id);
    }

    /** Returns true if the member is suspected or dead, so that the protocol does not wait for it. */
    boolean isGone(MemberId id) {
        return suspected.contains(id) || crashed.contains(id);
    }

    /** True if no member of the view is suspected or dead. */
    boolean hasNoSuspects(View view) {
        if (suspected.isEmpty() && crashed.isEmpty()) {
            return true;
        }
        for (Member member : view.members()) {
            if (isGone(member.id())) {
                return false;
            }
        }
        return true;
    }

    boolean hasJoiners() {
        return !joiners.isEmpty();
    }

    /**
     * Returns the joiners that have recently requested to join, and whose names are not taken by any of the given
     * members.
     */
    List<Member> joiners(List<Member> members, long nowNanos) {
        List<Member> waiting = new ArrayList<>();
        joiners.values().removeIf(joiner -> nowNanos - joiner.requestedNanos > JOIN_REQUEST_TTL_NANOS);
        for (Joiner joiner : joiners.values()) {
            boolean free = true;
            for (Member member : members) {
                free &= !member.name().equals(joiner.member.name());
            }
            for (Member member : waiting) {
                free &= !member.name().equals(joiner.member.name());
            }
            if (free && !isDeparted(joiner.member.id())) {
                waiting.add(joiner.member);
            }
        }
        return waiting;
    }
}
