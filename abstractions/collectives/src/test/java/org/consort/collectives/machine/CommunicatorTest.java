package org.consort.collectives.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.DoubleBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.Outcome;
import org.consort.Recipient;
import org.consort.collectives.CollectiveError;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.junit.ConsortExtension;
import org.consort.spi.ThreadRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the contract of {@link Communicator}. Failures at random moments are covered by the simulation's
 * {@code CollectivesTest}.
 */
class CommunicatorTest {

    private static final int LARGE = 100_003;

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(4);

    private CompletableFuture<Communicator> join(String node, int size, FailureMode mode) {
        return consort.group(node).get(Collectives.class).join("job", size, mode);
    }

    /**
     * Returns one communicator per member. The members join in reverse order, to check that ranks follow the order of
     * the view and not the order of joining.
     */
    private List<Communicator> start(int size, FailureMode mode) {
        List<CompletableFuture<Communicator>> joins = new ArrayList<>();
        for (int i = size - 1; i >= 0; i--) {
            joins.add(0, join(Character.toString('a' + i), size, mode));
        }
        return joins.stream().map(CompletableFuture::join).toList();
    }

    private static <T> List<Outcome<T>> outcomes(
            List<Communicator> members, Function<Communicator, CompletableFuture<T>> call) {
        return members.stream().map(call).toList().stream()
                .map(future -> Outcome.of(future).join())
                .toList();
    }

    private static <T> List<T> results(List<Communicator> members, Function<Communicator, CompletableFuture<T>> call) {
        return outcomes(members, call).stream().map(Outcome::orThrow).toList();
    }

    private static void assertSameRejection(CollectiveError error, String part, List<? extends Outcome<?>> outcomes) {
        assertEquals(1, Set.copyOf(outcomes).size(), outcomes::toString);
        assertTrue(outcomes.get(0).isRejected(error) && outcomes.toString().contains(part), outcomes::toString);
    }

    private static long[] data(int rank, int length) {
        return LongStream.range(0, length).map(i -> i * 10 + rank).toArray();
    }

    /** Checks the results of all operations, with each member as the root. */
    private static void assertAllOperations(List<Communicator> members, int length) {
        int size = members.get(0).size();
        Set<Integer> ranks = members.get(0).members().keySet();
        long[] sum = LongStream.range(0, length)
                .map(i -> ranks.stream().mapToLong(rank -> i * 10 + rank).sum())
                .toArray();
        Object[] all = IntStream.range(0, size)
                .mapToObj(rank -> data(rank, ranks.contains(rank) ? length * rank / 2 : 0))
                .toArray();
        results(members, Communicator::barrier);
        results(members, on -> on.allReduce(data(on.rank(), length), Reduction.SUM))
                .forEach(result -> assertArrayEquals(sum, result));
        results(members, on -> on.allGather((long[]) all[on.rank()]))
                .forEach(result -> assertArrayEquals(all, result.toArray()));
        for (int root : ranks) {
            long[] whole = data(root, length);
            results(members, on -> on.broadcast(data(on.rank(), length), root))
                    .forEach(result -> assertArrayEquals(whole, result));
            List<long[]> parts = results(members, on -> on.scatter(data(on.rank(), length), root));
            List<long[]> sums = results(members, on -> on.reduce(data(on.rank(), length), Reduction.SUM, root));
            List<List<long[]>> gathered = results(members, on -> on.gather((long[]) all[on.rank()], root));
            for (int i = 0; i < members.size(); i++) {
                int rank = members.get(i).rank();
                assertArrayEquals(
                        Arrays.copyOfRange(whole, length * rank / size, length * (rank + 1) / size), parts.get(i));
                assertArrayEquals(rank == root ? sum : new long[0], sums.get(i));
                assertArrayEquals(
                        rank == root ? all : new Object[0], gathered.get(i).toArray());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void every_collective_operation_gives_the_right_result_for_small_and_large_data(int size) {
        List<Communicator> members = start(size, FailureMode.ABORT);
        assertEquals(
                IntStream.range(0, size).boxed().toList(),
                members.stream().map(Communicator::rank).toList());
        for (int length : new int[] {0, 1, 512, 513, 4096, 4097, 8192, 8193, LARGE}) {
            assertAllOperations(members, length);
        }
    }

    @Test
    void large_data_does_not_go_through_the_log() {
        List<Communicator> members = start(3, FailureMode.ABORT);
        results(members, on -> on.allReduce(new double[LARGE], Reduction.MAX));
        assertTrue(consort.group("a").statistics().number("bytes") < 10_000);
    }

    @Test
    void medium_data_takes_one_round_of_the_log_and_no_transfer() {
        List<Communicator> members = start(3, FailureMode.ABORT);
        results(members, on -> on.allReduce(new double[4096], Reduction.MAX));
        assertTrue(consort.group("a").statistics().number("bytes") > 3 * 4096 * Double.BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LARGE})
    void result_is_not_the_array_of_any_caller(int length) {
        List<Communicator> members = start(2, FailureMode.ABORT);
        long[] data = data(0, length);
        results(members, on -> on.broadcast(data, 0)).forEach(result -> result[0]++);
        results(members, on -> on.allGather(data)).forEach(result -> result.forEach(part -> part[0]++));
        results(members, on -> on.allReduce(data, Reduction.SUM)).forEach(result -> result[0]++);
        assertArrayEquals(data(0, length), data);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, LARGE})
    void all_reduce_computes_sum_product_min_and_max_for_every_numeric_element_type(int length) {
        List<Communicator> members = start(2, FailureMode.ABORT);
        Map<Reduction, Integer> expected =
                Map.of(Reduction.SUM, 2, Reduction.PRODUCT, -15, Reduction.MIN, -3, Reduction.MAX, 5);
        for (Class<?> type : List.of(byte.class, short.class, int.class, long.class, float.class, double.class)) {
            expected.forEach((reduction, value) -> {
                List<Object> results = results(members, on -> {
                    Object array = Array.newInstance(type, length);
                    Array.setByte(array, length - 1, (byte) (on.rank() == 0 ? -3 : 5));
                    return on.allReduce(array, reduction);
                });
                results.forEach(result ->
                        assertEquals((double) value, Array.getDouble(result, length - 1), type + " " + reduction));
            });
        }
    }

    @Test
    void all_reduce_copies_a_buffer_from_its_position_at_the_call_and_ignores_later_changes() {
        List<Communicator> members = start(2, FailureMode.ABORT);
        DoubleBuffer direct = ByteBuffer.allocateDirect(24)
                .asDoubleBuffer()
                .put(new double[] {1, 2, 3})
                .position(1);
        CompletableFuture<DoubleBuffer> first = members.get(0).allReduce(direct, Reduction.SUM);
        assertEquals(1, direct.position());
        direct.put(1, 100);
        assertArrayEquals(
                new double[] {12, 13},
                members.get(1).allReduce(new double[] {10, 10}, Reduction.SUM).join());
        assertEquals(DoubleBuffer.wrap(new double[] {12, 13}), first.join());
        assertThrows(IllegalArgumentException.class, () -> members.get(0).allGather("text"));
        assertThrows(IllegalArgumentException.class, () -> members.get(0).broadcast(direct, 2));
    }

    @Test
    void outstanding_broadcasts_complete_in_order_and_the_rest_fail_when_the_receiver_closes() {
        List<Communicator> members = start(2, FailureMode.ABORT);
        List<CompletableFuture<int[]>> ahead = IntStream.range(0, 1024)
                .mapToObj(i -> members.get(0).broadcast(new int[] {i}, 0))
                .toList();

        for (int i = 0; i < 20; i++) {
            assertEquals(i, members.get(1).broadcast(new int[0], 0).join()[0]);
        }
        members.get(1).close();
        assertTrue(Outcome.of(ahead.get(19)).join().isDone());
        assertSameRejection(
                CollectiveError.MEMBER_FAILED,
                "operation 21 ",
                List.of(
                        Outcome.of(ahead.get(20)).join(),
                        Outcome.of(ahead.get(1023)).join()));
    }

    @Test
    void caller_with_too_many_outstanding_operations_waits_for_the_other_members() {
        List<Communicator> members = start(2, FailureMode.ABORT);
        CompletableFuture<List<CompletableFuture<Void>>> ahead = CompletableFuture.supplyAsync(() ->
                IntStream.range(0, 1100).mapToObj(i -> members.get(0).barrier()).toList());
        while (waitedCalls() == 0 && !ahead.isDone()) {
            Thread.onSpinWait();
        }

        IntStream.range(0, 1100).forEach(i -> members.get(1).barrier());

        ahead.join().forEach(CompletableFuture::join);
    }

    private long waitedCalls() {
        return consort.groups().stream()
                .mapToLong(group -> group.statistics().number("calls.waited"))
                .sum();
    }

    @Test
    void too_many_outstanding_operations_in_a_callback_revoke_the_communicator_instead_of_skipping_one() {
        List<Communicator> members = start(2, FailureMode.ABORT);
        IntStream.range(0, 1024)
                .forEach(i -> assertFalse(members.get(0).barrier().isDone()));
        List<CompletableFuture<Void>> refused = new ArrayList<>();
        ThreadRole.CALLBACK.run(() -> refused.add(members.get(0).barrier()));
        assertSameRejection(
                CollectiveError.REVOKED,
                "outstanding",
                List.of(Outcome.of(refused.get(0)).join()));
    }

    @Test
    void recovered_communicator_lists_its_ranks_as_new_until_an_operation_has_completed() {
        List<Communicator> second = results(start(2, FailureMode.REBUILD), Communicator::recover);
        assertEquals(Set.of(0, 1), second.get(0).newRanks());
        results(second, Communicator::barrier);
        assertEquals(Set.of(), results(second, Communicator::recover).get(0).newRanks());
        assertEquals(1, second.get(0).completedOperations());
    }

    @Test
    void join_of_a_waiting_spare_member_is_rejected_when_the_job_ends() {
        List<Communicator> members = start(1, FailureMode.REBUILD);
        CompletableFuture<Communicator> spare = join("b", 1, FailureMode.REBUILD);
        // A member's commands are applied in order, so when this join completes, b's first join has been applied too.
        consort.group("b")
                .get(Collectives.class)
                .join("other", 1, FailureMode.ABORT)
                .join();
        members.get(0).close();
        assertTrue(Outcome.of(spare).join().isRejected(CollectiveError.ENDED));
    }

    @Test
    void broadcast_completes_while_application_messages_saturate_the_same_link() {
        List<Communicator> members = start(2, FailureMode.ABORT);
        consort.group("b").registerReceiver(message -> {});
        CompletableFuture<byte[]> received = members.get(1).broadcast(new byte[0], 0);
        CompletableFuture<byte[]> sent = members.get(0).broadcast(new byte[8 << 20], 0);
        Recipient b = consort.group("a").to(consort.group("b").self());
        for (int i = 0; i < 5; i++) {
            Outcome.of(b.send(ByteBuffer.allocate(9 << 20))).join();
        }
        assertArrayEquals(sent.join(), received.join());
    }

    private List<Communicator> survivorsOfB(int size, FailureMode mode) {
        List<Communicator> members = new ArrayList<>(start(size, mode));
        results(members, Communicator::barrier);
        members.remove(1);
        consort.kill("b");
        assertSameRejection(
                CollectiveError.MEMBER_FAILED,
                "rank 1 (b) has left the view",
                outcomes(members, Communicator::barrier));
        return members;
    }

    @Test
    void shrink_mode_renumbers_the_survivors_without_a_gap() {
        List<Communicator> next = results(survivorsOfB(4, FailureMode.SHRINK), Communicator::recover);
        assertEquals(List.of(0, 1, 2), next.stream().map(Communicator::rank).toList());
        assertEquals(3, next.get(0).size());
        assertAllOperations(next, LARGE);
    }

    @Test
    void blank_mode_leaves_the_rank_of_the_failed_member_empty() {
        List<Communicator> next = results(survivorsOfB(4, FailureMode.BLANK), Communicator::recover);
        assertEquals(List.of(0, 2, 3), next.stream().map(Communicator::rank).toList());
        assertEquals(4, next.get(0).size());
        assertAllOperations(next, 7);
        assertAllOperations(next, LARGE);
    }

    @Test
    void rebuild_mode_waits_for_a_joiner_and_gives_it_the_vacant_rank() {
        List<Communicator> survivors = survivorsOfB(3, FailureMode.REBUILD);
        List<CompletableFuture<Communicator>> recovering =
                survivors.stream().map(Communicator::recover).toList();
        consort.start("e").joined().join();
        assertFalse(recovering.get(0).isDone());
        Communicator joiner = join("e", 3, FailureMode.REBUILD).join();
        assertEquals(1, joiner.rank());
        assertEquals(Set.of(1), recovering.get(0).join().newRanks());
        assertAllOperations(
                List.of(recovering.get(0).join(), joiner, recovering.get(1).join()), 7);
    }

    @Test
    void abort_mode_ends_the_communicator_and_frees_its_name() {
        List<Communicator> survivors = survivorsOfB(3, FailureMode.ABORT);
        assertSameRejection(CollectiveError.ABORTED, "rank 1 (b)", outcomes(survivors, Communicator::recover));
        assertEquals(1, join("a", 1, FailureMode.SHRINK).join().size());
    }

    @Test
    void operations_of_an_excluded_member_have_an_unknown_outcome() {
        List<Communicator> members = start(3, FailureMode.SHRINK);
        consort.pause("c");
        CompletableFuture<Void> paused = members.get(2).barrier();
        assertSameRejection(
                CollectiveError.MEMBER_FAILED, "(c)", outcomes(members.subList(0, 2), Communicator::barrier));
        consort.resume("c");
        assertInstanceOf(Outcome.Unknown.class, Outcome.of(paused).join());
        assertInstanceOf(
                Outcome.Unknown.class, Outcome.of(members.get(2).recover()).join());
    }

    @Test
    void mismatched_calls_fail_at_all_members_instead_of_hanging() {
        List<Communicator> members = start(3, FailureMode.SHRINK);
        assertSameRejection(
                CollectiveError.MISMATCH,
                "(2 elements)",
                outcomes(members, on -> on.allReduce(new int[on.rank() == 1 ? 2 : 1], Reduction.SUM)));
        assertAllOperations(results(members, Communicator::recover), 1);
    }

    @Test
    void cancelling_an_operation_revokes_the_communicator() {
        List<Communicator> members = start(3, FailureMode.SHRINK);
        CompletableFuture<Void> waiting = members.get(1).barrier();
        members.get(0).barrier().cancel(false);
        assertSameRejection(
                CollectiveError.REVOKED,
                "a has revoked it",
                List.of(
                        Outcome.of(waiting).join(),
                        Outcome.of(members.get(2).barrier()).join()));
    }

    @Test
    void recover_without_a_prior_failure_revokes_the_old_communicator() {
        List<Communicator> members = start(2, FailureMode.BLANK);
        CompletableFuture<Communicator> first = members.get(0).recover();
        assertTrue(Outcome.of(members.get(1).barrier()).join().isRejected(CollectiveError.REVOKED));
        assertAllOperations(List.of(members.get(1).recover().join(), first.join()), 1);
        assertTrue(first.join().id() > members.get(0).id());
    }

    @Test
    void duplicate_mismatched_or_late_join_is_rejected() {
        start(2, FailureMode.SHRINK);
        assertInstanceOf(
                Outcome.NotExecuted.class,
                Outcome.of(join("a", 2, FailureMode.SHRINK)).join());
        assertTrue(Outcome.of(join("c", 3, FailureMode.SHRINK)).join().isRejected(CollectiveError.MISMATCH));
        assertTrue(Outcome.of(join("c", 2, FailureMode.SHRINK)).join().isRejected(CollectiveError.ALREADY_STARTED));
        assertEquals(
                Map.of("job", "waits for [a, b] to call operation 1"),
                consort.group("c").get(Collectives.class).status().join());
    }

    @Test
    void a_join_that_is_cancelled_is_withdrawn() {
        join("a", 2, FailureMode.SHRINK).cancel(false);
        assertEquals(1, join("a", 1, FailureMode.ABORT).join().size());
    }
}
