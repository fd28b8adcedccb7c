package org.consort.views;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * Tracks which members this member considers reachable, and decides whether a set of members is a quorum for ending a
 * view.
 */
final class ReachableMembers {

    private final Set<MemberId> suspects = new HashSet<>();
    private final Set<MemberId> dead = new HashSet<>();
    /** The dead members that are known to have taken part in no decision that left out the local member. */
    private final Set<MemberId> inContact = new HashSet<>();

    /** Marks a peer as suspected or no longer suspected. Returns true if its status has changed. */
    boolean suspect(MemberId peer, boolean suspected) {
        return suspected ? suspects.add(peer) : suspects.remove(peer);
    }

    /** Marks a peer as dead. Returns true if its status has changed. */
    boolean crashed(MemberId peer) {
        return dead.add(peer);
    }

    /**
     * Records that a dead peer took part in no decision that left out the local member. Returns true if its status has
     * changed.
     */
    boolean diedInContact(MemberId peer) {
        return dead.contains(peer) && inContact.add(peer);
    }

    boolean hasDiedInContact(MemberId peer) {
        return inContact.contains(peer);
    }

    /**
     * Discards the status of members that are not in the new view. This is safe because a member ID is never used
     * again.
     */
    void enter(View view) {
        suspects.removeIf(peer -> !view.contains(peer));
        dead.removeIf(peer -> !view.contains(peer));
        inContact.removeIf(peer -> !view.contains(peer));
    }

    boolean isOut(MemberId peer) {
        return suspects.contains(peer) || dead.contains(peer);
    }

    boolean isDead(MemberId peer) {
        return dead.contains(peer);
    }

    /** Returns the coordinator of view changes, which is the oldest reachable member of the view. */
    Optional<MemberId> coordinator(View view) {
        return view.members().stream().map(Member::id).filter(id -> !isOut(id)).findFirst();
    }

    /** All reachable members. */
    Set<MemberId> reachable(View view) {
        Set<MemberId> there = new LinkedHashSet<>();
        view.members().stream().map(Member::id).filter(id -> !isOut(id)).forEach(there::add);
        return there;
    }

    /** The members that are suspected or dead. */
    Set<MemberId> unreachable(View view) {
        Set<MemberId> missing = new LinkedHashSet<>();
        view.members().stream().map(Member::id).filter(this::isOut).forEach(missing::add);
        return missing;
    }

    /**
     * Returns the reachable members without one end of each broken link, or empty if they are not a quorum. If the
     * reporter suspects a single member, that member is left out. If the reporter suspects several members, the
     * reporter itself is left out, because that keeps more members.
     */
    Optional<Set<MemberId>> withoutBrokenLinks(View view, MemberId reporter, Set<MemberId> itsSuspects) {
        Set<MemberId> withoutSuspects = reachable(view);
        withoutSuspects.removeAll(itsSuspects);
        Set<MemberId> withoutReporter = reachable(view);
        withoutReporter.remove(reporter);
        List<Set<MemberId>> choices = itsSuspects.size() == 1
                ? List.of(withoutSuspects, withoutReporter)
                : List.of(withoutReporter, withoutSuspects);
        return choices.stream().filter(members -> isQuorum(view, members)).findFirst();
    }

    /** Returns the number of the view's members that are not in the given set and are not proven dead. */
    int silentBeside(View view, Set<MemberId> members) {
        return (int) view.members().stream()
                .filter(member -> !members.contains(member.id()) && !dead.contains(member.id()))
                .count();
    }

    /** A readable explanation of why these members are not a quorum. */
    String noQuorumReason(View view, Set<MemberId> members) {
        List<MemberId> missing = view.members().stream()
                .map(Member::id)
                .filter(id -> !members.contains(id))
                .toList();
        return "only " + members.size() + " of " + view.size() + " members can be reached, and policy " + view.policy()
                + " does not allow them to continue; waiting for " + missing;
    }

    /**
     * Returns true if the given members may end the view. Under the majority policy, this requires a majority of the
     * view, or all live members if proven deaths leave fewer than a majority. Fewer than all live members would be
     * unsafe. For example, three of five members may have formed a view, two of those three may have died, and the
     * third may be the member that is not asked.
     */
    boolean isQuorum(View view, Set<MemberId> members) {
        return switch (view.policy()) {
            case MAJORITY -> {
                long living = view.members().stream()
                        .filter(member -> !dead.contains(member.id()))
                        .count();
                yield members.size() >= Math.min(view.size() / 2 + 1, living) && !othersMayHaveQuorum(view, members);
            }
            case LAST_SURVIVOR -> true;
            case STATIC ->
                members.size() == view.size()
                        || members.stream()
                                        .filter(id -> view.quorumOf().contains(id.name()))
                                        .count()
                                > view.quorumOf().size() / 2;
        };
    }

    /**
     * Returns true if the members that are out of contact, whether dead or alive, could have formed a majority without
     * the given members.
     */
    private boolean othersMayHaveQuorum(View view, Set<MemberId> members) {
        long together = view.members().stream()
                .filter(member -> inContact.contains(member.id()) && !members.contains(member.id()))
                .count();
        long outOfContact = view.size() - members.size() - together;
        return 2 * outOfContact > view.size() - together;
    }

    @Override
    public String toString() {
        return "suspects " + suspects + " dead " + dead;
    }
}
