package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.wire.MemberReport;
import org.consort.host.kernel.context.NodeMemory;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {

    private static final int MIB = 1 << 20;
    private static final long HEAP = 256 * MIB;

    private final TestCluster cluster = new TestCluster("a");

    @Test
    void the_shares_add_up_to_less_than_the_heap() {
        assertTrue(Arrays.stream(MemoryShare.values())
                        .mapToLong(share -> share.of(HEAP))
                        .sum()
                < HEAP);
    }

    @Test
    void a_message_is_refused_unless_the_smallest_member_can_hold_one_from_every_sender() {
        cluster.startAll("a", "b", "c");
        cluster.network.heapBytes = HEAP;
        cluster.start("small");
        cluster.awaitTogether("a", "b", "c", "small");

        assertTooLarge(submit(4 * MIB + 1));
        submit(4 * MIB).orThrow();
        var entry = cluster.history("a").add(new byte[17 * MIB]);
        cluster.network.await("a model's entry", entry::isDone);
        entry.join().orThrow();

        await(cluster.group("small").leave());
        cluster.awaitTogether("a", "b", "c");
        submit(4 * MIB + 1).orThrow();
    }

    @Test
    void another_group_of_one_member_takes_its_part_until_it_is_left() {
        cluster.network.heapBytes = HEAP;
        cluster.transports = List.of("test", "spare");
        cluster.startAll("a", "b");
        Group other =
                cluster.nodes.get("b").join(new GroupSettings("other", "sequencer", "spare", List.of(), Map.of()));
        cluster.network.run(300);
        assertTooLarge(submit(5 * MIB));

        await(other.leave());
        cluster.network.run(300);
        submit(5 * MIB).orThrow();
    }

    @Test
    void writes_slow_down_while_a_snapshot_keeps_more_than_is_free() {
        cluster.network.heapBytes = HEAP;
        cluster.startAll("a", "b");
        MemoryBudget budget = cluster.history("b").context.memory();
        budget.reportSnapshot(20 * MIB);
        cluster.network.run(300);
        assertEquals("", cluster.group("a").stateDetail());

        budget.reportState(90 * MIB);
        cluster.network.await(
                "slower writes", () -> cluster.group("a").stateDetail().contains("slowed down"));
        budget.reportSnapshot(-20 * MIB);
        cluster.network.await(
                "full speed", () -> cluster.group("a").stateDetail().isEmpty());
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
    void a_model_with_its_own_limit_neither_starves_the_others_nor_hides_their_warning() {
        NodeMemory.GroupMemory group = new NodeMemory(HEAP).open();
        MemoryBudget rows = group.model(0, false);

        group.model(1, true).reportState(200 * MIB);
        assertEquals(96 * MIB, rows.stateLimitBytes());
        assertEquals("", group.warning());

        rows.reportState(90 * MIB);
        assertTrue(group.warning().contains("90 % full"));
    }

    @Test
    void a_voter_limits_the_state_while_it_is_away() {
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

    @ParameterizedTest
    @ValueSource(ints = {90, 200})
    void a_joiner_is_refused_while_the_state_would_fill_or_nearly_fill_its_share(int stateMib) {
        cluster.startAll("a");
        holds("a", stateMib);
        cluster.network.heapBytes = HEAP;
        cluster.start("small");

        awaitDetail("small", "raise -Xmx");
        assertEquals(1, cluster.group("a").view().size());

        holds("a", 80);
        cluster.awaitTogether("a", "small");
    }

    @Test
    void a_joiner_is_refused_if_the_state_outgrows_it_during_the_transfer() {
        cluster.startAll("a");
        cluster.network.hold("a/consort-orders-transfer");
        cluster.network.heapBytes = HEAP;
        cluster.start("small");
        awaitDetail("small", "is admitting");

        holds("a", 200);
        cluster.network.release("a/consort-orders-transfer");

        awaitDetail("small", "raise -Xmx");
    }

    @ParameterizedTest
    @ValueSource(longs = {HEAP, HEAP / 30 * 29})
    void a_node_of_the_same_size_joins_a_full_store_even_with_another_collector(long heapBytes) {
        cluster.network.heapBytes = HEAP;
        cluster.startAll("a");
        holds("a", 100);
        cluster.network.heapBytes = heapBytes;

        cluster.start("b");

        cluster.awaitTogether("a", "b");
    }

    @Test
    void a_nearly_full_store_names_the_node_that_limits_it() {
        cluster.startAll("a", "b");
        cluster.network.heapBytes = HEAP;
        cluster.start("small");
        cluster.awaitTogether("a", "b", "small");

        holds("a", 90);
        awaitDetail("a", "the heap of node small");
        assertTrue(cluster.group("a").status().has(Group.Condition.Kind.STORE_NEARLY_FULL));

        holds("a", 80);
        cluster.network.await("room", () -> cluster.group("a").status().isHealthy());
    }

    @Test
    void a_model_with_its_own_limit_may_exceed_the_budget_without_a_warning() {
        cluster.settings = cluster.settings.with("history.limit.bytes", "200000000");
        cluster.network.heapBytes = HEAP;
        cluster.startAll("a");

        holds("a", 100);
        cluster.network.run(300);

        assertTrue(cluster.group("a").status().isHealthy());
    }

    private void holds(String node, long stateMib) {
        cluster.history(node).context.memory().reportState(stateMib * MIB);
    }

    private void awaitDetail(String node, String part) {
        cluster.network.await(part, () -> cluster.group(node).stateDetail().contains(part));
    }

    private static View view(Member... members) {
        return new View(1, 1, 1, View.Policy.MAJORITY, List.of(), 2, List.of(members));
    }

    private Outcome<?> submit(int bytes) {
        return await(Outcome.of(cluster.group("a").submit(ByteBuffer.allocate(bytes))));
    }

    private <T> T await(CompletableFuture<T> future) {
        cluster.network.await("an outcome", future::isDone);
        return future.join();
    }

    @Test
    void a_backup_whose_reader_stops_fails_only_if_writes_need_its_memory() {
        cluster.startAll("a");
        for (boolean isFull : List.of(false, true)) {
            ((HostedGroup) cluster.group("a"))
                    .context()
                    .memory()
                    .model(0, false)
                    .reportSnapshot(isFull ? 1L << 40 : 0);
            var backup = cluster.group("a").admin().backup(new ByteArrayOutputStream() {
                @Override
                public void flush() {
                    cluster.network.run(61_000);
                }
            });
            cluster.network.run(1_000);
            cluster.network.await("the backup", backup::isDone);
            assertEquals(isFull, backup.isCompletedExceptionally());
        }
    }

    private static void assertTooLarge(Outcome<?> outcome) {
        assertTrue(
                outcome instanceof Outcome.NotExecuted<?> refused && refused.reason() == Outcome.Reason.TOO_LARGE,
                outcome.toString());
    }
}
