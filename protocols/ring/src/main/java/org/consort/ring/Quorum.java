package org.consort.ring;

import java.util.BitSet;
import org.consort.View;

/** Decides which members may form the next view: pure functions of the ranks of the last one. */
final class Quorum {

    private Quorum() {}

    static int majorityOf(int n) {
        return n / 2 + 1;
    }

    /**
     * True if the present members may continue without the others.
     *
     * @param present ranks that answered
     * @param dead ranks proven dead
     * @param resilience at least so many members besides the sequencer hold a stable block
     */
    static boolean permits(View view, BitSet present, DeadRanks dead, int resilience) {
        return permitsByPolicy(view, present, dead)
                && (view.policy() == View.Policy.LAST_SURVIVOR
                        || present.cardinality() >= view.size() - effectiveResilience(view.size(), resilience));
    }

    /** Like the other {@code permits}, but bypassed members alone are never enough: they lack stable blocks. */
    static boolean permits(RingTopology ring, BitSet present, DeadRanks dead, int resilience) {
        return permits(ring.view(), present, dead, resilience)
                && !minus(present, ring.bypassed()).isEmpty();
    }

    /**
     * True if the present members are more than half of those not proven dead, and the others were never able to
     * continue without them.
     *
     * <p>The dead do not continue, but they may have done so before: members that lost contact with the present ones
     * may have ordered many blocks before they died, and others that joined them may be alive. So a death does not
     * count if all members out of contact, dead or alive, could have been a quorum together.
     */
    static boolean isMajority(View view, BitSet present, DeadRanks dead) {
        BitSet living = minus(all(view), minus(dead.all(), present));
        BitSet outOfContact = minus(minus(all(view), present), dead.inContact());
        int inContact = view.size() - minus(dead.inContact(), present).cardinality();
        return 2 * present.cardinality() > living.cardinality() && 2 * outOfContact.cardinality() <= inContact;
    }

    /**
     * True if every quorum that is possible, or ever was, contains one of these members. They are alive, so no member
     * can have proof of their deaths.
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

    /** Whether each majority contains a holder of every stable block: {@code resilience + 1} members hold it. */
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
