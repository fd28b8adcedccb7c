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

/** A barrier of three parties in a group of four, while members leave. */
class LostPartiesTest {

    private static final int GRACE = PartyLossDetector.GRACE_SECONDS;

    private final Cluster cluster = new Cluster(4);
    private final Map<Memory, Session> sessions = new HashMap<>();

    @Test
    void a_death_between_barriers_rejects_each_party_once_and_a_replacement_continues() {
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
    void the_death_of_a_waiting_party_rejects_the_others_at_once() {
        var waiting = arrive(0);
        arrive(2);
        cluster.crash(2);

        assertRejected(waiting);
    }

    @Test
    void a_death_before_the_first_barrier_rejects_after_the_grace_period() {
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
    void the_death_of_a_replacement_before_it_arrives_is_reported_too() {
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
    void a_member_that_is_no_party_leaves_unnoticed() {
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
    void a_restart_under_the_same_name_in_one_view_change_is_a_loss() {
        assertPassed(arrive(0, 1, 2));
        var waiting = arrive(0, 1);
        Cluster.Node restarted = cluster.newNode(new Member(9, new MemberId("m2", 9999), Map.of(), Map.of()));
        restarted.restore(cluster.nodes.remove(2).save());
        cluster.join(restarted);

        assertRejected(waiting);
        assertPassed(arrive(3, 0, 1));
    }

    @Test
    void each_call_without_a_session_is_rejected() {
        assertPassed(arrive(0, 0, 2));

        cluster.crash(2);

        for (int call = 0; call < 3; call++) {
            assertRejectedAfterGrace(List.of(Outcome.of(cluster.at(0).awaitBarrier("b", 3))));
        }
        assertPassed(arrive(0, 0, 1));
    }

    @Test
    void a_party_passes_if_a_replacement_arrives_before_its_withdrawal() {
        assertPassed(arrive(0, 1, 2));
        var waiting = arrive(0, 1);
        cluster.nodes.subList(0, 2).forEach(node -> node.holds = true);
        cluster.crash(2);

        assertPassed(arrive(2));
        assertPassed(waiting);
    }

    @Test
    void the_parties_are_known_after_a_bundle_update() {
        var shared = new ConcurrentHashMap<String, Object>();
        cluster.nodes.get(0).model.attach(shared);
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        cluster.replace(0, next -> next.model.attach(shared));

        assertRejectedAfterGrace(arrive(0));
    }

    @Test
    void a_forgotten_barrier_is_treated_like_a_new_one() {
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
    void the_rejection_of_one_session_hides_nothing_from_another(String barrier, int parties) {
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0));

        assertRejectedAfterGrace(List.of(Outcome.of(Session.on(cluster.at(0)).awaitBarrier(barrier, parties))));
    }

    @Test
    void a_replacement_at_one_barrier_hides_nothing_from_the_sessions_of_another() {
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0, 1));
        assertPassed(arrive(0, 1, 2));
        sessions.clear();

        assertRejectedAfterGrace(arrive("other", 0, 1));
    }

    @Test
    void the_parties_are_unknown_after_others_have_passed_without_this_node() {
        assertPassed(arrive(0, 1, 2));
        assertPassed(arrive(1, 2, 3));

        cluster.crash(3);

        assertRejectedAfterGrace(arrive(0));
    }

    @Test
    void a_replacement_that_has_passed_one_barrier_is_awaited_at_the_others() {
        assertPassed(arrive("read", 0, 1, 2));
        assertPassed(arrive("write", 0, 1, 2));
        cluster.crash(2);
        assertRejectedAfterGrace(arrive("read", 0, 1));

        assertPassesSlowly("read", 0, 1, 2);
        assertPassesSlowly("write", 0, 1, 2);
        assertPassesSlowly("new", 0, 1, 2);
    }

    @Test
    void the_survivors_continue_with_fewer_parties() {
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        assertRejectedAfterGrace(arrive(0, 1));
        var first = Outcome.of(session(0).awaitBarrier("fewer", 2));
        cluster.settle();
        cluster.tick(2 * GRACE);

        assertPassed(List.of(first, Outcome.of(cluster.at(1).awaitBarrier("fewer", 2))));
    }

    @Test
    void a_party_whose_timeout_is_shorter_than_the_grace_period_is_rejected() {
        cluster.crash(2);
        var first = arrive(0);
        cluster.tick(GRACE - 2);
        first.get(0).cancel(false);

        var second = arrive(0);
        cluster.tick(GRACE - 2);

        assertRejected(second);
    }

    @Test
    void a_rejection_that_loses_against_a_cancellation_is_repeated() {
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
