package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.junit.jupiter.api.Test;

class QuorumTest {

    private static final int ALL = RingSettings.ALL;

    @Test
    void majority_of_the_view_may_continue_but_half_of_it_may_not() {
        View four = view(View.Policy.MAJORITY, 4);
        assertTrue(Quorum.permits(four, ranks(0, 1, 2), dead(), ALL));
        assertFalse(Quorum.permits(four, ranks(0, 1), dead(), ALL));
    }

    @Test
    void single_survivor_of_three_may_continue_only_if_both_other_members_are_proven_dead() {
        View three = view(View.Policy.MAJORITY, 3);
        assertTrue(Quorum.permits(three, ranks(2), dead(0, 1), ALL));
        assertFalse(Quorum.permits(three, ranks(2), dead(0), ALL));
    }

    @Test
    void partitioned_member_may_not_continue_if_the_dead_majority_might_have_continued_without_it() {
        View three = view(View.Policy.MAJORITY, 3);
        assertFalse(Quorum.permits(three, ranks(2), new DeadRanks(ranks(0, 1), ranks()), ALL));
        assertTrue(
                Quorum.permits(three, ranks(2), new DeadRanks(ranks(0, 1), ranks(0)), ALL),
                "one alone could not have continued");
    }

    @Test
    void survivor_of_two_may_continue_if_the_other_is_proven_dead_even_if_it_died_while_unreachable() {
        View two = view(View.Policy.MAJORITY, 2);
        assertTrue(Quorum.permits(two, ranks(1), new DeadRanks(ranks(0), ranks()), ALL));
        assertFalse(Quorum.permits(two, ranks(1), new DeadRanks(ranks(), ranks()), ALL));
    }

    @Test
    void two_disjoint_partitions_never_both_continue_even_one_after_the_other() {
        for (int n = 1; n <= 5; n++) {
            View view = view(View.Policy.MAJORITY, n);
            int all = (1 << n) - 1;
            for (int first = 1; first <= all; first++) {
                for (int deadFirst : subsets(all & ~first)) {
                    if (permits(view, first, deadFirst, 0) || permits(view, first, deadFirst, deadFirst)) {
                        assertNoOtherQuorum(view, first, deadFirst);
                    }
                }
            }
        }
    }

    /**
     * Asserts that no set of members disjoint from {@code first} can form a quorum later. More members may have died by
     * then, especially members of {@code first}, but those died out of contact with the remaining members.
     */
    private static void assertNoOtherQuorum(View view, int first, int deadFirst) {
        int all = (1 << view.size()) - 1;
        for (int second : subsets(all & ~first & ~deadFirst)) {
            for (int dead : subsets(all & ~second)) {
                for (int inContact : subsets(dead & ~first)) {
                    assertFalse(
                            second != 0 && permits(view, second, dead, inContact),
                            () -> view.size() + " members: " + first + " with dead " + deadFirst + ", then " + second
                                    + " with dead " + dead + " of whom in contact " + inContact);
                }
            }
        }
    }

    private static boolean permits(View view, int present, int dead, int inContact) {
        return Quorum.permits(view, bits(present), new DeadRanks(bits(dead), bits(inContact)), ALL);
    }

    private static List<Integer> subsets(int of) {
        List<Integer> all = new ArrayList<>();
        for (int subset = of; subset >= 0; subset = below(subset, of)) {
            all.add(subset);
        }
        return all;
    }

    @Test
    void set_of_members_is_blocking_exactly_if_it_intersects_every_possible_quorum() {
        for (View.Policy policy : View.Policy.values()) {
            for (int n = 1; n <= 5; n++) {
                View view = view(policy, n);
                int all = (1 << n) - 1;
                for (int living = 1; living <= all; living++) {
                    boolean blocks = Quorum.blocks(view, bits(living));
                    assertEquals(blocks, !hasOtherQuorum(view, all & ~living), policy + " of " + n + ": " + living);
                }
            }
        }
    }

    private static boolean hasOtherQuorum(View view, int others) {
        for (int present : subsets(others)) {
            for (int dead : subsets(others & ~present)) {
                if (present != 0 && (permits(view, present, dead, dead) || permits(view, present, dead, 0))) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    void static_policy_needs_a_majority_of_the_configured_members_even_if_the_others_are_proven_dead() {
        View view = view(View.Policy.STATIC, 3);
        assertTrue(Quorum.permits(view, ranks(0, 1), dead(), ALL));
        assertFalse(Quorum.permits(view, ranks(2), dead(0, 1), ALL));
    }

    @Test
    void static_group_still_below_its_quorum_may_change_its_view_only_with_all_current_members() {
        assertTrue(Quorum.permits(view(View.Policy.STATIC, 1), ranks(0), dead(), ALL));
        assertTrue(Quorum.permits(view(View.Policy.STATIC, 2), ranks(0, 1), dead(), ALL));
        assertFalse(Quorum.permits(view(View.Policy.STATIC, 2), ranks(0), dead(1), ALL));
    }

    @Test
    void with_partial_resilience_a_quorum_must_include_a_holder_of_each_stable_block() {
        View five = view(View.Policy.MAJORITY, 5);
        assertFalse(Quorum.permits(five, ranks(3, 4), dead(0, 1, 2), 2));
        assertTrue(Quorum.permits(five, ranks(2, 3, 4), dead(0, 1), 2));
    }

    @Test
    void resilience_is_unsafe_if_a_majority_could_lack_a_stable_block() {
        assertTrue(Quorum.isSafe(View.Policy.MAJORITY, 5, 2));
        assertFalse(Quorum.isSafe(View.Policy.MAJORITY, 5, 1));
        assertTrue(Quorum.isSafe(View.Policy.LAST_SURVIVOR, 5, 1));
        assertEquals(2, Quorum.effectiveResilience(3, ALL));
    }

    /** Returns the next smaller subset of the bit mask {@code of}, or -1 if {@code subset} is empty. */
    private static int below(int subset, int of) {
        return subset == 0 ? -1 : (subset - 1) & of;
    }

    static View view(View.Policy policy, int members) {
        List<Member> all = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            all.add(new Member(i, new MemberId(String.valueOf((char) ('a' + i)), 1), Map.of(), Map.of()));
        }
        return new View(7, 1, 1, policy, List.of("a", "b", "x"), members, all);
    }

    private static DeadRanks dead(int... ranks) {
        return new DeadRanks(ranks(ranks), ranks(ranks));
    }

    private static BitSet ranks(int... ranks) {
        BitSet set = new BitSet();
        for (int rank : ranks) {
            set.set(rank);
        }
        return set;
    }

    private static BitSet bits(int mask) {
        return BitSet.valueOf(new long[] {mask});
    }
}
