package org.consort.host.admission.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consort.Force;
import org.consort.host.admission.policy.RecoveryPolicy.Action;
import org.consort.host.admission.policy.RecoveryPolicy.Decision;
import org.consort.host.base.wire.ForceFrame.Offer;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.StateCopy.Kind;
import org.consort.spi.Timelines;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryPolicyTest {

    private static final List<String> NAMES = List.of("a", "b", "c");

    /**
     * Node a has applied 100 entries and stored 110. Node b has applied at least as many entries, but cannot read its
     * log.
     */
    @ParameterizedTest
    @CsvSource({"105, 1, a", "110, 1, a", "111, 1, b", "105, 2, b", "100, 2, a"})
    void node_with_an_unreadable_log_is_chosen_for_recovery_only_if_no_readable_log_contains_its_state(
            long index, long termId, String winner) {
        Offer readable = offer(100, List.of(1L, 110L), 110, 1);
        Offer unread = offer(index, List.of(), index, termId);

        assertEquals(winner, forced(readable, unread));
    }

    @Test
    void node_with_an_unreadable_log_is_not_chosen_for_recovery_over_a_node_that_has_applied_more() {
        assertEquals(
                "b",
                forced(
                        offer(106, List.of(2L, 108L), 108, 2),
                        offer(100, List.of(2L, 110L), 110, 1),
                        offer(105, List.of(), 105, 2)));
    }

    private static Offer offer(long index, List<Long> tail, long lastIndex, long termId) {
        StateCopy copy = new StateCopy(Kind.LOG, true, 1, 1, index, tail, Optional.empty());
        return new Offer(0, copy, lastIndex, termId, false, tail.isEmpty(), "");
    }

    /** Returns the name of the node whose state is used if the operator forces the group to continue at node a. */
    private static String forced(Offer... offers) {
        Map<String, StateCopy> copies = new HashMap<>();
        for (int i = 0; i < offers.length; i++) {
            copies.put(NAMES.get(i), offers[i].rankAmong(List.of(offers)));
        }
        String node = RecoveryPolicy.decide(
                        "a", copies.remove("a"), copies, Unheard.NOBODY, Optional.of(Force.EVEN_IF_ORDERING))
                .node();
        return node.isEmpty() ? "a" : node;
    }

    /**
     * Node b makes the decision, and node a has answered. The columns are: b's copy of the state, a's copy, the
     * unreachable node or other doubt, the operator's force option, and the expected action.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        BOOTSTRAP_NODE               | NONE                       |                 |                  | BOOTSTRAP
        BOOTSTRAP_NODE               | NONE                       | c               |                  | WAIT
        BOOTSTRAP_NODE               | NONE                       | SILENT_SEED     |                  | WAIT
        BOOTSTRAP_NODE               | NONE                       | UNKNOWN_MEMBERS |                  | WAIT
        BOOTSTRAP_NODE               | NONE                       | LAST_VIEW_LOST  |                  | WAIT
        BOOTSTRAP_NODE               | NONE                       | c               | IF_BLOCKED       | BOOTSTRAP
        BOOTSTRAP_NODE               | BOOTSTRAP_NODE                    |                 |                  | JOIN
        BOOTSTRAP_NODE               | RETAINED                   |                 | IF_BLOCKED       | JOIN
        BOOTSTRAP_NODE               | LOG                        |                 | IF_BLOCKED       | JOIN
        NONE                  | NONE                       |                 |                  | WAIT
        NONE                  | BLOCKED                    | c               |                  | JOIN
        RETAINED              | BOOTSTRAP_NODE                    | SILENT_SEED     |                  | CONTINUE
        RETAINED              | NONE                       | TOO_FEW_NODES   |                  | WAIT
        RETAINED              | NONE                       | c               |                  | WAIT
        RETAINED              | NONE                       | c               | IF_BLOCKED       | CONTINUE
        RETAINED              | RETAINED                   |                 |                  | JOIN
        RETAINED index=2      | RETAINED                   |                 |                  | CONTINUE
        RETAINED tail=2       | RETAINED                   |                 |                  | CONTINUE
            RETAINED tail=2       | RETAINED index=9           |                 |                  | JOIN
            RETAINED tail=2       | RETAINED index=9           | c               | IF_BLOCKED       | CONTINUE
            RETAINED index=9      | RETAINED tail=2            | c               | IF_BLOCKED       | JOIN
            RETAINED index=9      | RETAINED forces=1          |                 | IF_BLOCKED       | JOIN
        RETAINED              | ACTIVE                     |                 | IF_BLOCKED       | JOIN
        RETAINED              | ACTIVE                     |                 | EVEN_IF_ORDERING | CONTINUE
        BLOCKED               | RETAINED                   |                 |                  | CONTINUE
        BLOCKED               | RETAINED index=2           |                 |                  | JOIN
        BLOCKED               | RETAINED index=2           | c               |                  | WAIT
        BLOCKED               | LOG                        |                 |                  | WAIT
        BLOCKED durable       | NONE                       |                 |                  | WAIT
        BLOCKED durable       | LOG                        |                 |                  | WAIT
        ACTIVE durable        | LOG                        |                 |                  | CONTINUE
        BLOCKED               | BLOCKED                    | c               | IF_BLOCKED       | CONTINUE
        BLOCKED index=9       | BLOCKED tail=2             |                 | IF_BLOCKED       | JOIN
        LOG tail=9            | LOG epoch=2                |                 | IF_BLOCKED       | JOIN
        BLOCKED               | ACTIVE                     |                 | IF_BLOCKED       | REFUSE
        BLOCKED               | ACTIVE                     |                 | EVEN_IF_ORDERING | CONTINUE
        LOG                   | NONE                       |                 |                  | WAIT
        LOG                   | ACTIVE                     |                 |                  | JOIN
        LOG                   | ACTIVE timeline=2              |                 |                  | REFUSE
        LOG                   | ACTIVE forces=1            |                 |                  | REFUSE
        LOG forces=1          | ACTIVE forces=1 timeline=2     |                 |                  | REFUSE
        LOG forces=2          | ACTIVE forces=1            |                 |                  | REFUSE
        LOG size=1            | ACTIVE size=1 timeline=2   |                 |                  | JOIN
        LOG size=1 origin=2   | ACTIVE size=1 timeline=2   |                 |                  | REFUSE
        LOG size=1 epoch=2    | ACTIVE size=1 timeline=2   |                 |                  | REFUSE
        LOG size=1 index=2    | ACTIVE size=1 timeline=2   |                 |                  | REFUSE
        LOG size=1            | ACTIVE size=1 forces=1     |                 |                  | REFUSE
        LOG size=1            | ACTIVE size=1 timeline=2 durable |           |                  | REFUSE
        ACTIVE size=3 durable | BLOCKED size=1 forces=1    |                 |                  | REFUSE
        BLOCKED size=3        | ACTIVE size=1              |                 |                  | JOIN
        ACTIVE size=1         | ACTIVE size=2              |                 |                  | JOIN
        ACTIVE size=1         | ACTIVE size=2 minorities=2 |                 |                  | CONTINUE
        ACTIVE size=1         | ACTIVE size=2 entries=0    |                 |                  | CONTINUE
        ACTIVE size=1         | ACTIVE size=2 origin=2     |                 |                  | REFUSE
        ACTIVE size=1         | ACTIVE size=2 origin=2 forces=1 |                 |                  | REFUSE
        """)
    void recovery_decisions_match_the_decision_table(
            String own, String other, String unheard, Force force, Action expected) {
        Unheard missing = Unheard.NOBODY;
        if (unheard != null) {
            missing = NAMES.contains(unheard)
                    ? new Unheard(Set.of(unheard), Set.of())
                    : new Unheard(Set.of(), Set.of(Unheard.Doubt.valueOf(unheard)));
        }
        assertEquals(
                expected,
                RecoveryPolicy.decide("b", copy(own), Map.of("a", copy(other)), missing, Optional.ofNullable(force))
                        .action());
    }

    /**
     * Checks every combination of three state copies, with each of the six one-way links between the nodes either
     * working or broken.
     */
    @Test
    void at_most_one_of_three_nodes_starts_the_group_and_no_entry_is_discarded() {
        List<StateCopy> copies = Stream.of(
                        "NONE",
                        "BOOTSTRAP_NODE",
                        "RETAINED",
                        "RETAINED index=3",
                        "LOG",
                        "LOG index=3",
                        "BLOCKED index=2",
                        "BLOCKED index=2 durable")
                .map(RecoveryPolicyTest::copy)
                .toList();
        for (int i = 0; i < 8 * 8 * 8; i++) {
            List<StateCopy> nodes = List.of(copies.get(i % 8), copies.get(i / 8 % 8), copies.get(i / 64));
            // Skip combinations with several current members, because the members of one partition side make a joint
            // decision.
            for (int heard = 0;
                    heard < 64 && nodes.stream().filter(StateCopy::isMember).count() < 2;
                    heard++) {
                check(nodes, heard);
            }
        }
    }

    private static void check(List<StateCopy> nodes, int heard) {
        long newest = nodes.stream().mapToLong(StateCopy::index).max().orElseThrow();
        boolean anyDurable = nodes.stream().anyMatch(StateCopy::isDurable);
        int starters = 0;
        for (int node = 0; node < 3; node++) {
            Action action = decide(nodes, node, heard >> 2 * node & 3).action();
            if (action == Action.BOOTSTRAP || action == Action.CONTINUE) {
                starters++;
                assertEquals(newest, nodes.get(node).index(), nodes::toString);
                assertFalse(anyDurable, nodes::toString);
            }
        }
        assertTrue(starters <= 1, nodes::toString);
        // A member with an older state first yields. Only after that does its copy count as a retained copy that takes
        // part in the decision.
        boolean mustYield = nodes.stream().anyMatch(copy -> copy.isMember() && copy.index() < newest);
        if (heard == 63 && !anyDurable && !mustYield && !nodes.stream().allMatch(StateCopy.NONE::equals)) {
            assertEquals(1, starters, nodes::toString);
        }
    }

    private static Decision decide(List<StateCopy> nodes, int node, int heard) {
        Map<String, StateCopy> others = new HashMap<>();
        Set<String> unheard = new TreeSet<>();
        for (int step = 1; step <= 2; step++) {
            int other = (node + step) % 3;
            if ((heard & step) == 0) {
                unheard.add(NAMES.get(other));
            } else {
                others.put(NAMES.get(other), nodes.get(other));
            }
        }
        return RecoveryPolicy.decide(
                NAMES.get(node), nodes.get(node), others, new Unheard(unheard, Set.of()), Optional.empty());
    }

    @Test
    void node_does_not_defer_to_a_longer_log_if_a_copy_without_a_log_tail_would_then_win() {
        StateCopy own = copy("RETAINED index=10");
        StateCopy longer = copy("RETAINED index=5 tail=2");
        for (int index : new int[] {4, 5, 6}) {
            StateCopy hung = new StateCopy(Kind.RETAINED, false, own.timeline(), own.epoch(), index);
            assertEquals(
                    index <= 5,
                    RecoveryPolicy.longerLog(own, own.tail(), Map.of("a", longer, "c", hung))
                            .isPresent());
        }
    }

    @Test
    void two_sides_never_both_yield_and_exactly_one_side_of_an_in_memory_group_yields() {
        List<String> sides = new ArrayList<>(List.of("ACTIVE size=1", "BLOCKED size=1"));
        for (String variant :
                List.of("size=2", "forces=1", "entries=0", "minorities=2", "number=2", "origin=2", "durable")) {
            sides.addAll(sides.stream().map(side -> side + " " + variant).toList());
        }
        List<StateCopy> others =
                sides.stream().map(side -> copy(side + " digest=2")).toList();
        for (StateCopy one : sides.stream().map(RecoveryPolicyTest::copy).toList()) {
            for (StateCopy other : others) {
                boolean first = RecoveryPolicy.decide(one, "b", other).yields();
                boolean second = RecoveryPolicy.decide(other, "a", one).yields();
                boolean isOneGroup = one.side().orElseThrow().origin()
                        == other.side().orElseThrow().origin();
                assertFalse(first && one.isDurable(), one::toString);
                assertTrue(
                        first != second || !first && (!isOneGroup || one.isDurable() || other.isDurable()),
                        () -> one + " " + other);
            }
        }
    }

    /**
     * Parses a state copy from text: its kind, followed by the values that differ from the defaults. If the text
     * specifies a size, the copy also describes a partition side.
     */
    private static StateCopy copy(String text) {
        List<String> words = Arrays.asList(text.split("[ =]"));
        Kind kind = Kind.valueOf(words.get(0));
        if (kind == Kind.NONE || kind == Kind.BOOTSTRAP_NODE) {
            return kind == Kind.NONE ? StateCopy.NONE : StateCopy.BOOTSTRAP_NODE;
        }
        long timeline = Timelines.sibling(0, (long) value(words, "timeline") << 32);
        for (int i = 0; words.contains("forces") && i < value(words, "forces"); i++) {
            timeline = Timelines.forced(timeline, (long) value(words, "timeline") << 32);
        }
        StateCopy.Side side = new StateCopy.Side(
                value(words, "origin"),
                value(words, "entries"),
                value(words, "digest"),
                value(words, "minorities"),
                value(words, "number"),
                value(words, "size"),
                0);
        return new StateCopy(
                kind,
                kind == Kind.LOG || words.contains("durable"),
                timeline,
                value(words, "epoch"),
                value(words, "index"),
                List.of((long) value(words, "tail")),
                Optional.of(side).filter(any -> words.contains("size")));
    }

    private static int value(List<String> words, String name) {
        return words.contains(name) ? Integer.parseInt(words.get(words.lastIndexOf(name) + 1)) : 1;
    }
}
