package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.consort.ring.BrokenLinks.Pair;
import org.junit.jupiter.api.Test;

class BrokenLinksTest {

    @Test
    void younger_member_is_removed_if_the_link_between_two_members_is_broken() {
        assertEquals(ranks(2), BrokenLinks.without(List.of(new Pair(2, 1))));
        assertEquals(ranks(2), BrokenLinks.without(List.of(new Pair(1, 2))));
        assertEquals(ranks(), BrokenLinks.without(List.of()));
    }

    @Test
    void member_whose_links_are_all_broken_is_the_only_one_removed_even_if_it_is_the_oldest() {
        assertEquals(ranks(0), BrokenLinks.without(List.of(new Pair(0, 1), new Pair(0, 2))));
    }

    @Test
    void set_of_removed_members_is_minimal_for_any_broken_links_among_up_to_five_members() {
        for (int members = 2; members <= 5; members++) {
            List<Pair> all = new ArrayList<>();
            for (int one = 0; one < members; one++) {
                for (int other = one + 1; other < members; other++) {
                    all.add(new Pair(one, other));
                }
            }
            for (int broken = 0; broken < 1 << all.size(); broken++) {
                BitSet which = BitSet.valueOf(new long[] {broken});
                List<Pair> pairs = which.stream().mapToObj(all::get).toList();
                BitSet gone = BrokenLinks.without(pairs);
                int least = IntStream.range(0, 1 << members)
                        .filter(set -> covers(set, pairs))
                        .map(Integer::bitCount)
                        .min()
                        .orElseThrow();

                assertTrue(covers((int) (gone.isEmpty() ? 0 : gone.toLongArray()[0]), pairs), pairs + ": " + gone);
                assertEquals(least, gone.cardinality(), pairs + ": " + gone);
            }
        }
    }

    @Test
    void choosing_the_members_to_remove_does_not_take_exponential_time() {
        List<Pair> pairs = new ArrayList<>();
        for (int one = 0; one < 100; one++) {
            for (int other = one + 1; other < 100; other++) {
                pairs.add(new Pair(one, other));
            }
        }

        assertEquals(99, BrokenLinks.without(pairs).cardinality());
    }

    private static boolean covers(int set, List<Pair> pairs) {
        return pairs.stream().allMatch(pair -> (set & (1 << pair.one() | 1 << pair.other())) != 0);
    }

    private static BitSet ranks(int... ranks) {
        BitSet set = new BitSet();
        for (int rank : ranks) {
            set.set(rank);
        }
        return set;
    }
}
