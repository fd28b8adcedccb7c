package org.consort;

import java.util.List;
import java.util.Optional;

/**
 * The agreed list of a group's members at one point in its log. A view is itself an entry of the log.
 *
 * <p>Two members that install a view with the same {@code timeline} and {@code number} install the same view, after the
 * same deliveries.
 *
 * @param timeline identifies the continuous history that this view belongs to. A new timeline is chosen when the group
 *     is bootstrapped, and again when a part of the group continues under {@link Policy#LAST_SURVIVOR} or by force, so
 *     two parts never have the same timeline by accident.
 * @param number 1 for the bootstrap node's view, and incremented for each later view
 * @param index index of the view's entry in the log
 * @param policy decides which members may form the next view
 * @param quorumOf names of the configured members under {@link Policy#STATIC}; otherwise empty
 * @param nextOrdinal ordinal of the next joiner; greater than every ordinal that this timeline has had
 * @param members oldest first; the position of a member is its rank
 */
public record View(
        long timeline,
        long number,
        long index,
        Policy policy,
        List<String> quorumOf,
        int nextOrdinal,
        List<Member> members) {

    /** The rule that decides which members may form the next view. */
    public enum Policy {
        /** The members must be a majority of the last view. Members that are proven dead are not counted. */
        MAJORITY,
        /** Any surviving members may form the next view. Both sides of a partition continue, and merge later. */
        LAST_SURVIVOR,
        /** The members must be a majority of a fixed, configured list of names. */
        STATIC
    }

    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if the view is empty
     */
    public View {
        members = List.copyOf(members);
        quorumOf = List.copyOf(quorumOf);
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a view has at least one member");
        }
    }

    /** The rank of the member with this identity: 0 for the oldest, -1 if it is not in the view. */
    public int rankOf(MemberId id) {
        for (int rank = 0; rank < members.size(); rank++) {
            if (members.get(rank).id().equals(id)) {
                return rank;
            }
        }
        return -1;
    }

    /** Returns true if the given member is in this view. */
    public boolean contains(MemberId id) {
        return rankOf(id) >= 0;
    }

    /** Returns the member with the given name, regardless of its incarnation, if the view contains it. */
    public Optional<Member> member(String name) {
        return members.stream().filter(m -> m.name().equals(name)).findFirst();
    }

    /** Returns the member that has been in the group the longest. */
    public Member oldest() {
        return members.get(0);
    }

    /**
     * Returns how many members of this view can fail at the same time, without crash reports, while the remaining
     * members can still continue.
     *
     * @param voters the voters of a durable group; empty if the policy decides
     * @param missing the voters that are not counted even if they are in the view
     */
    public int failureTolerance(List<VoterId> voters, List<VoterId> missing) {
        long spare;
        if (!voters.isEmpty()) {
            spare = voters.stream()
                            .filter(voter -> voter.memberOf(this).isPresent() && !missing.contains(voter))
                            .count()
                    - voters.size() / 2;
        } else if (policy == Policy.STATIC) {
            spare = quorumOf.stream().filter(name -> member(name).isPresent()).count() - quorumOf.size() / 2;
        } else {
            spare = policy == Policy.MAJORITY ? size() - size() / 2 : size();
        }
        return (int) Math.max(0, spare - 1);
    }

    /** How many members the view has. */
    public int size() {
        return members.size();
    }
}
