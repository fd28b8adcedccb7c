package org.consort.host.kernel.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.wire.MemberReport;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;
import org.junit.jupiter.api.Test;

class NodeMemoryTest {

    private static final int MIB = 1 << 20;
    private static final long HEAP = 256 * MIB;

    @Test
    void all_shares_together_are_smaller_than_the_heap() {
        assertTrue(Arrays.stream(MemoryShare.values())
                        .mapToLong(share -> share.of(HEAP))
                        .sum()
                < HEAP);
    }

    @Test
    void all_models_of_all_groups_share_the_memory_for_state() {
        NodeMemory node = new NodeMemory(HEAP);
        NodeMemory.GroupMemory first = node.open();
        NodeMemory.GroupMemory second = node.open();
        MemoryBudget rows = first.model(0, false);
        rows.reportState(10 * MIB);
        assertEquals(96 * MIB, rows.stateLimitBytes());

        first.model(1, false).reportState(20 * MIB);
        second.model(0, false).reportState(30 * MIB);
        assertEquals(46 * MIB, rows.stateLimitBytes());
        second.close();
        assertEquals(76 * MIB, rows.stateLimitBytes());
    }

    @Test
    void model_with_its_own_memory_limit_neither_reduces_the_limit_of_others_nor_hides_their_warning() {
        NodeMemory.GroupMemory group = new NodeMemory(HEAP).open();
        MemoryBudget rows = group.model(0, false);

        group.model(1, true).reportState(200 * MIB);
        assertEquals(96 * MIB, rows.stateLimitBytes());
        assertEquals("", group.warning());

        rows.reportState(90 * MIB);
        assertTrue(group.warning().contains("90 % full"));
    }

    @Test
    void capacity_of_an_absent_voter_still_limits_the_state_size() {
        NodeMemory.GroupMemory group = new NodeMemory(HEAP).open();
        Member a = new Member(0, new MemberId("a", 1), Map.of(), Map.of());
        Member b = new Member(1, new MemberId("b", 1), Map.of(), Map.of());
        group.follow(view(a, b), List.of());
        group.reported("b", new MemberReport.Capacity(HEAP, MIB));

        group.follow(view(a), List.of(new VoterId("b", 1)));
        assertEquals(MIB, group.model(0, false).stateLimitBytes());
        group.follow(view(a), List.of());
        assertEquals(96 * MIB, group.model(0, false).stateLimitBytes());
    }

    private static View view(Member... members) {
        return new View(1, 1, 1, View.Policy.MAJORITY, List.of(), 2, List.of(members));
    }
}
