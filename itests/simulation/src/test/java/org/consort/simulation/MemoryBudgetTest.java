package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.host.HostInternals;
import org.consort.spi.model.MemoryBudget;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest extends Scenarios {

    private static final int MIB = 1 << 20;
    private static final long HEAP = 256 * MIB;

    @BeforeEach
    void setSeeds() {
        cluster.seeds("a");
    }

    @Test
    void message_size_is_limited_so_that_the_smallest_member_can_hold_one_message_per_sender() {
        cluster.startAll("a", "b", "c");
        cluster.heapBytes = HEAP;
        cluster.start("small");
        cluster.awaitTogether("a", "b", "c", "small");

        assertTooLarge(submit(4 * MIB + 1));
        submit(4 * MIB).orThrow();
        var entry = cluster.history("a").add(new byte[17 * MIB]);
        cluster.await("a model's entry", entry::isDone);
        entry.join().orThrow();

        await(cluster.group("small").leave());
        cluster.awaitTogether("a", "b", "c");
        submit(4 * MIB + 1).orThrow();
    }

    @Test
    void second_group_on_a_node_reduces_the_memory_budget_until_the_node_leaves_it() {
        cluster.heapBytes = HEAP;
        cluster.transports = List.of("sim", "spare");
        cluster.startAll("a", "b");
        Group other = cluster.node("b").join(new GroupSettings("other", protocol, "spare", List.of(), Map.of()));
        cluster.run(300);
        assertTooLarge(submit(5 * MIB));

        await(other.leave());
        cluster.run(300);
        submit(5 * MIB).orThrow();
    }

    @Test
    void writes_are_throttled_while_a_snapshot_holds_more_memory_than_is_free() {
        cluster.heapBytes = HEAP;
        cluster.startAll("a", "b");
        MemoryBudget budget = cluster.history("b").context.memory();
        budget.reportSnapshot(20 * MIB);
        cluster.run(300);
        assertEquals("", cluster.group("a").stateDetail());

        budget.reportState(90 * MIB);
        cluster.await("slower writes", () -> cluster.group("a").stateDetail().contains("slowed down"));
        budget.reportSnapshot(-20 * MIB);
        cluster.await("full speed", () -> cluster.group("a").stateDetail().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {90, 200})
    void joiner_is_refused_while_the_state_would_fill_or_nearly_fill_its_memory_budget(int stateMib) {
        cluster.startAll("a");
        holds("a", stateMib);
        cluster.heapBytes = HEAP;
        cluster.start("small");

        awaitDetail("small", "raise -Xmx");
        assertEquals(1, cluster.group("a").view().size());

        holds("a", 80);
        cluster.awaitTogether("a", "small");
    }

    @Test
    void joiner_is_refused_if_the_state_outgrows_its_memory_budget_during_the_transfer() {
        cluster.startAll("a");
        cluster.jvm("a").hold("transfer");
        cluster.heapBytes = HEAP;
        cluster.start("small");
        awaitDetail("small", "is admitting");

        holds("a", 200);
        cluster.jvm("a").release("transfer");

        awaitDetail("small", "raise -Xmx");
    }

    @ParameterizedTest
    @ValueSource(longs = {HEAP, HEAP / 30 * 29})
    void node_with_the_same_heap_size_joins_a_full_store_even_with_another_garbage_collector(long heapBytes) {
        cluster.heapBytes = HEAP;
        cluster.startAll("a");
        holds("a", 100);
        cluster.heapBytes = heapBytes;

        cluster.start("b");

        cluster.awaitTogether("a", "b");
    }

    @Test
    void nearly_full_store_reports_which_nodes_heap_is_the_limit() {
        cluster.startAll("a", "b");
        cluster.heapBytes = HEAP;
        cluster.start("small");
        cluster.awaitTogether("a", "b", "small");

        holds("a", 90);
        awaitDetail("a", "the heap of node small");
        assertTrue(cluster.group("a").status().has(Group.Condition.Kind.STORE_NEARLY_FULL));

        holds("a", 80);
        cluster.await("room", () -> cluster.group("a").status().isHealthy());
    }

    @Test
    void model_with_its_own_size_limit_may_exceed_the_memory_budget_without_a_warning() {
        cluster.settings = cluster.settings.with("history.limit.bytes", "200000000");
        cluster.heapBytes = HEAP;
        cluster.startAll("a");

        holds("a", 100);
        cluster.run(300);

        assertTrue(cluster.group("a").status().isHealthy());
    }

    private void holds(String node, long stateMib) {
        cluster.history(node).context.memory().reportState(stateMib * MIB);
    }

    private void awaitDetail(String node, String part) {
        cluster.await(part, () -> cluster.group(node).stateDetail().contains(part));
    }

    private Outcome<?> submit(int bytes) {
        return await(Outcome.of(cluster.group("a").submit(ByteBuffer.allocate(bytes))));
    }

    private <T> T await(CompletableFuture<T> future) {
        cluster.await("an outcome", future::isDone);
        return future.join();
    }

    @Test
    void stalled_backup_fails_only_if_writes_need_the_memory_that_it_holds() {
        cluster.startAll("a");
        for (boolean isFull : List.of(false, true)) {
            HostInternals.context(cluster.group("a")).memory().model(0, false).reportSnapshot(isFull ? 1L << 40 : 0);
            var backup = cluster.group("a").admin().backup(new ByteArrayOutputStream() {
                @Override
                public void flush() {
                    cluster.run(61_000);
                }
            });
            cluster.run(1_000);
            cluster.await("the backup", backup::isDone);
            assertEquals(isFull, backup.isCompletedExceptionally());
        }
    }

    private static void assertTooLarge(Outcome<?> outcome) {
        assertTrue(
                outcome instanceof Outcome.NotExecuted<?> refused && refused.reason() == Outcome.Reason.TOO_LARGE,
                outcome.toString());
    }
}
