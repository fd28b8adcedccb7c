package org.consort.ring;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Chooses the members to exclude when some pairs of members can't communicate with each other. A ring can't contain
 * both members of such a pair. So this class finds the smallest set of members that contains one member of every pair
 * (a minimum vertex cover). Among sets of the same size, it prefers the youngest members.
 */
final class BrokenLinks {

    /**
     * The maximum size of a set for which an exact search is made. The search takes exponential time, so larger sets
     * are chosen greedily.
     */
    private static final int EXACT_LIMIT = 8;

    /** The ranks of two members that can't communicate with each other. */
    record Pair(int one, int other) {

        private boolean isCovered(BitSet ranks) {
            return ranks.get(one) || ranks.get(other);
        }
    }

    private BrokenLinks() {}

    /** Returns the ranks to exclude, so that all remaining members can communicate with each other. */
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
     * Returns a set that covers all pairs by adding at most {@code more} ranks to {@code chosen}, or an empty set if
     * there is none. Tries the younger member of each pair first.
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

    /** Builds a cover by repeatedly picking the member with the most broken links. */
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
