package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a barrier with three parties in a group of four members, while members crash or leave. */
class LostPartiesTest {

    private static final int GRACE = PartyLossDetector.GRACE_SECONDS;

    private final Cluster cluster = new Cluster(4);
    private final Map<Memory, Session> sessions = new HashMap<>();

    @Test
    void crash_between_barrier_rounds_fails_one_call_per_survivor_and_a_replacement_can_take_over() {
        assertPassed(arrive(0, 1, 2));
        var early = arrive(0);
        cluster.crash(2);
        assertRejected(early);
        var first = arrive(0);
        assertRejectedAfterGrace(arrive(1));
        var second = arrive(1);
        cluster.tick(2 * GRACE);
        cluster.join();

        assertPassed(arrive(3));
        assertPassed(first);
        assertPassed(second);
    }

    @Test
    void crash_of_a_waiting_party_rejects_the_other_parties_immediately() {
        var waiting = arrive(0);
        arrive(2);
        cluster.crash(2);

        assertRejected(waiting);
    }

    @Test
    void crash_before_the_first_barrier_round_rejects_the_parties_after_the_grace_period() {
        var early = arrive(0);
        cluster.crash(2);
        var late = arrive(1);
        cluster.tick(GRACE - 1);
        assertFalse(early.get(0).isDone() || late.get(0).isDone());
        cluster.tick(1);

        assertRejected(early);
        assertRejected(late);
    }

    @Test
    void crash_of_a_replacement_before_it_arrives_also_rejects_the_waiting_parties() {
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0, 1));
        var again = arrive(0, 1);
        cluster.join();
        cluster.crash(3);
        cluster.tick(GRACE);

        assertRejected(again);
    }

    @Test
    void crash_of_a_member_that_is_not_a_party_does_not_affect_the_barrier() {
        var first = arrive(0, 1);
        cluster.crash(3);
        assertPassed(arrive(2));
        assertPassed(first);
        var second = arrive(0, 1);
        cluster.tick(2 * GRACE);

        assertPassed(arrive(2));
        assertPassed(second);
    }

    @Test
    void party_that_restarts_under_the_same_name_within_one_view_change_counts_as_lost() {
        assertPassed(arrive(0, 1, 2));
        var waiting = arrive(0, 1);
        Cluster.Node restarted = cluster.newNode(new Member(9, new MemberId("m2", 9999), Map.of(), Map.of()));
        restarted.restore(cluster.nodes.remove(2).save());
        cluster.join(restarted);

        assertRejected(waiting);
        assertPassed(arrive(3, 0, 1));
    }

    @Test
    void after_a_party_crashes_every_sessionless_barrier_call_is_rejected_until_all_parties_arrive() {
        assertPassed(arrive(0, 0, 2));

        cluster.crash(2);

        for (int call = 0; call < 3; call++) {
            assertRejectedAfterGrace(List.of(Outcome.of(cluster.at(0).awaitBarrier("b", 3))));
        }
        assertPassed(arrive(0, 0, 1));
    }

    @Test
    void waiting_parties_pass_if_a_crashed_party_is_replaced_before_their_arrivals_are_withdrawn() {
        assertPassed(arrive(0, 1, 2));
        var waiting = arrive(0, 1);
        cluster.nodes.subList(0, 2).forEach(node -> node.holds = true);
        cluster.crash(2);

        assertPassed(arrive(2));
        assertPassed(waiting);
    }

    @Test
    void crash_of_a_barrier_party_is_still_detected_after_the_model_bundle_is_replaced() {
        var shared = new ConcurrentHashMap<String, Object>();
        cluster.nodes.get(0).model.attach(shared);
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        cluster.replace(0, next -> next.model.attach(shared));

        assertRejectedAfterGrace(arrive(0));
    }

    @Test
    void crash_at_a_barrier_evicted_from_the_parties_cache_rejects_waiters_only_after_the_grace_period() {
        assertPassed(arrive(0, 1, 2));
        for (int i = 0; i < KnownParties.MAX_BARRIERS; i++) {
            cluster.at(0).awaitBarrier("other" + i, 1);
        }
        var waiting = arrive(0);
        cluster.crash(2);
        assertFalse(waiting.get(0).isDone());
        cluster.tick(GRACE);

        assertRejected(waiting);
    }

    @ParameterizedTest
    @CsvSource({"b, 3", "other, 3", "smaller, 2"})
    void lost_party_is_reported_to_each_session_of_a_node_separately(String barrier, int parties) {
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0));

        assertRejectedAfterGrace(List.of(Outcome.of(Session.on(cluster.at(0)).awaitBarrier(barrier, parties))));
    }

    @Test
    void replacement_at_one_barrier_does_not_hide_the_loss_from_sessions_at_another_barrier() {
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0, 1));
        assertPassed(arrive(0, 1, 2));
        sessions.clear();

        assertRejectedAfterGrace(arrive("other", 0, 1));
    }

    @Test
    void next_arrival_of_a_node_that_skipped_a_round_fails_with_party_left_if_a_party_of_that_round_crashed() {
        assertPassed(arrive(0, 1, 2));
        assertPassed(arrive(1, 2, 3));

        cluster.crash(3);

        assertRejectedAfterGrace(arrive(0));
    }

    @Test
    void after_a_replacement_has_passed_one_barrier_the_other_barriers_wait_for_it() {
        assertPassed(arrive("read", 0, 1, 2));
        assertPassed(arrive("write", 0, 1, 2));
        cluster.crash(2);
        assertRejectedAfterGrace(arrive("read", 0, 1));

        assertPassesSlowly("read", 0, 1, 2);
        assertPassesSlowly("write", 0, 1, 2);
        assertPassesSlowly("new", 0, 1, 2);
    }

    @Test
    void survivors_of_a_crash_can_pass_a_new_barrier_with_a_smaller_party_count() {
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0, 1));
        var first = Outcome.of(session(0).awaitBarrier("fewer", 2));
        cluster.settle();
        cluster.tick(2 * GRACE);

        assertPassed(List.of(first, Outcome.of(cluster.at(1).awaitBarrier("fewer", 2))));
    }

    @Test
    void lost_party_is_reported_to_a_caller_that_retries_faster_than_the_grace_period() {
        cluster.crash(2);
        var first = arrive(0);
        cluster.tick(GRACE - 2);
        first.get(0).cancel(false);

        var second = arrive(0);
        cluster.tick(GRACE - 2);

        assertRejected(second);
    }

    @Test
    void crashed_party_is_reported_to_the_next_call_if_the_previous_call_was_cancelled_concurrently() {
        assertPassed(arrive(0, 1, 2));
        var first = Outcome.of(cluster.at(0).awaitBarrier("b", 3));
        var second = arrive(0).get(0);
        first.thenRun(() -> second.cancel(false));

        cluster.crash(2);
        cluster.settle();
        assertTrue(second.isCancelled());

        assertRejectedAfterGrace(arrive(0));
    }

    private void assertPassesSlowly(String barrier, int first, int second, int late) {
        var waiting = arrive(barrier, first, second);
        cluster.tick(2 * GRACE);
        var last = arrive(barrier, late);
        assertPassed(waiting);
        assertPassed(last);
    }

    private List<CompletableFuture<Outcome<BarrierResult>>> arrive(int... nodes) {
        return arrive("b", nodes);
    }

    private List<CompletableFuture<Outcome<BarrierResult>>> arrive(String barrier, int... nodes) {
        var parties = IntStream.of(nodes)
                .mapToObj(node -> Outcome.of(session(node).awaitBarrier(barrier, 3)))
                .toList();
        cluster.settle();
        return parties;
    }

    private Session session(int node) {
        return sessions.computeIfAbsent(cluster.at(node), Session::on);
    }

    private void assertRejectedAfterGrace(List<CompletableFuture<Outcome<BarrierResult>>> parties) {
        cluster.settle();
        cluster.tick(GRACE + 1);
        assertRejected(parties);
    }

    private void assertPassed(List<CompletableFuture<Outcome<BarrierResult>>> parties) {
        parties.forEach(party -> assertTrue(cluster.settled(party).isDone()));
    }

    private void assertRejected(List<CompletableFuture<Outcome<BarrierResult>>> parties) {
        parties.forEach(party -> assertEquals(
                Optional.of(MemoryError.PARTY_LEFT), cluster.settled(party).rejection()));
    }
}
