package org.consort.ring;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Pairs of members that can't hear each other. A ring can't run with both members of a pair. So the smallest set of
 * members that touches every pair must be excluded (a minimum vertex cover), and of several such sets the one with the
 * youngest members.
 */
final class BrokenLinks {

    /** Larger sets are not searched for exactly, since this takes exponential time. */
    private static final int EXACT_LIMIT = 8;

    /** Two ranks. */
    record Pair(int one, int other) {

        private boolean isCovered(BitSet ranks) {
            return ranks.get(one) || ranks.get(other);
        }
    }

    private BrokenLinks() {}

    /** The ranks without which the remaining members can all hear each other. */
    static BitSet without(List<Pair> pairs) {
        BitSet greedy = greedy(pairs);
        int limit = Math.min(EXACT_LIMIT, greedy.cardinality());
        for (int size = 0; size <= limit; size++) {
            BitSet found = search(pairs, new BitSet(), size);
            if (found.cardinality() > 0 || pairs.isEmpty()) {
                return found;
            }
        }
        return greedy;
    }

    /**
     * A set that adds at most the given number of ranks; empty if there is none. Tries the younger member of each pair
     * first.
     */
    private static BitSet search(List<Pair> pairs, BitSet chosen, int more) {
        for (Pair pair : pairs) {
            if (!pair.isCovered(chosen)) {
                if (more == 0) {
                    return new BitSet();
                }
                BitSet younger = search(pairs, with(chosen, Math.max(pair.one, pair.other)), more - 1);
                return younger.isEmpty()
                        ? search(pairs, with(chosen, Math.min(pair.one, pair.other)), more - 1)
                        : younger;
            }
        }
        return chosen;
    }

    /** Repeatedly picks the member with the most broken links. */
    private static BitSet greedy(List<Pair> pairs) {
        BitSet chosen = new BitSet();
        int[] broken = new int[RingTopology.MEMBER_LIMIT];
        for (List<Pair> open = pairs; !open.isEmpty(); ) {
            Arrays.fill(broken, 0);
            int worst = 0;
            for (Pair pair : open) {
                broken[pair.one]++;
                broken[pair.other]++;
            }
            for (int rank = 1; rank < broken.length; rank++) {
                worst = broken[rank] >= broken[worst] ? rank : worst;
            }
            chosen.set(worst);
            open = open.stream().filter(pair -> !pair.isCovered(chosen)).toList();
        }
        return chosen;
    }

    private static BitSet with(BitSet ranks, int rank) {
        BitSet more = (BitSet) ranks.clone();
        more.set(rank);
        return more;
    }
}
