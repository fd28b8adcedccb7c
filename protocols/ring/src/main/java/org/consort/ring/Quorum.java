package org.consort.ring;

import java.util.BitSet;
import org.consort.View;

/**
 * Decides which sets of members may form the next view. All methods are pure functions of the members' ranks in the
 * previous view.
 */
final class Quorum {

    private Quorum() {}

    static int majorityOf(int n) {
        return n / 2 + 1;
    }

    /**
     * Returns true if the present members may continue without the missing members.
     *
     * @param present the ranks of the members that have responded
     * @param dead the ranks of the members that are proven dead
     * @param resilience the minimum number of members, besides the sequencer, that hold a stable block
     */
    static boolean permits(View view, BitSet present, DeadRanks dead, int resilience) {
        return permitsByPolicy(view, present, dead)
                && (view.policy() == View.Policy.LAST_SURVIVOR
                        || present.cardinality() >= view.size() - effectiveResilience(view.size(), resilience));
    }

    /**
     * Like the other {@code permits} method, but also requires a present member that is not bypassed, because bypassed
     * members may lack stable blocks.
     */
    static boolean permits(RingTopology ring, BitSet present, DeadRanks dead, int resilience) {
        return permits(ring.view(), present, dead, resilience)
                && !minus(present, ring.bypassed()).isEmpty();
    }

    /**
     * Returns true if the present members are more than half of the members that are not proven dead, and the missing
     * members could never have continued without the present members.
     *
     * <p>Dead members can't continue now, but they may have done so earlier. Members that lost contact with the present
     * members may have ordered many blocks before they died, and nodes that joined them may still be alive. So deaths
     * do not reduce the required majority if all members that were out of contact, dead or alive, could together have
     * formed a quorum.
     */
    static boolean isMajority(View view, BitSet present, DeadRanks dead) {
        BitSet living = minus(all(view), minus(dead.all(), present));
        BitSet outOfContact = minus(minus(all(view), present), dead.inContact());
        int inContact = view.size() - minus(dead.inContact(), present).cardinality();
        return 2 * present.cardinality() > living.cardinality() && 2 * outOfContact.cardinality() <= inContact;
    }

    /**
     * Returns true if every quorum that is possible, or ever was possible, contains one of the given members. These
     * members are alive, so no member can have proof of their deaths.
     */
    static boolean blocks(View view, BitSet living) {
        BitSet rest = minus(all(view), living);
        return switch (view.policy()) {
            case MAJORITY -> rest.cardinality() <= living.cardinality();
            case LAST_SURVIVOR -> rest.isEmpty();
            case STATIC -> named(view, rest) < majorityOf(view.quorumOf().size());
        };
    }

    private static BitSet all(View view) {
        BitSet ranks = new BitSet();
        ranks.set(0, view.size());
        return ranks;
    }

    private static BitSet minus(BitSet set, BitSet other) {
        BitSet rest = (BitSet) set.clone();
        rest.andNot(other);
        return rest;
    }

    static int effectiveResilience(int members, int resilience) {
        return Math.min(resilience, members - 1);
    }

    /**
     * Returns true if, for every stable block, each majority contains a member that holds the block. A stable block is
     * held by {@code resilience + 1} members.
     */
    static boolean isSafe(View.Policy policy, int members, int resilience) {
        return policy == View.Policy.LAST_SURVIVOR
                || effectiveResilience(members, resilience) + 1 + majorityOf(members) > members;
    }

    /** True if the policy alone lets the present members continue. */
    static boolean permitsByPolicy(View view, BitSet present, DeadRanks dead) {
        if (view.policy() == View.Policy.MAJORITY) {
            return isMajority(view, present, dead);
        }
        if (view.policy() == View.Policy.LAST_SURVIVOR) {
            return !present.isEmpty();
        }
        return named(view, present) >= majorityOf(view.quorumOf().size()) || present.cardinality() == view.size();
    }

    private static int named(View view, BitSet ranks) {
        int named = 0;
        for (int rank = ranks.nextSetBit(0); rank >= 0; rank = ranks.nextSetBit(rank + 1)) {
            named += view.quorumOf().contains(view.members().get(rank).name()) ? 1 : 0;
        }
        return named;
    }
}
