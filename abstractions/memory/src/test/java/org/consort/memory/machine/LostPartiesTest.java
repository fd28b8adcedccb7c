package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.consort.memory.MemoryError;
import org.junit.jupiter.api.Test;

/** A barrier of three parties in a group of four, while members leave. */
class LostPartiesTest {

    private static final int GRACE = PartyLossDetector.GRACE_SECONDS;

    private final Cluster cluster = new Cluster(4);

    @Test
    void a_death_between_barriers_rejects_each_party_once_and_a_replacement_continues() {
        assertPassed(arrive(0, 1, 2));
        var early = arrive(0);
        cluster.crash(2);
        assertRejected(early);
        var first = arrive(0);
        assertRejected(arrive(1));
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
        assertRejected(arrive(0, 1));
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
    void each_party_of_one_member_is_rejected() {
        assertPassed(arrive(0, 0, 2));
        cluster.crash(2);

        assertRejected(arrive(0));
        assertRejected(arrive(0));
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

        assertRejected(arrive(0));
    }

    @Test
    void a_forgotten_barrier_is_treated_like_a_new_one() {
        assertPassed(arrive(0, 1, 2));
        for (int i = 0; i < KnownParties.MAX_BARRIERS; i++) {
            var unused = cluster.at(0).awaitBarrier("other" + i, 1);
        }
        var waiting = arrive(0);
        cluster.crash(2);
        assertFalse(waiting.get(0).isDone());
        cluster.tick(GRACE);

        assertRejected(waiting);
    }

    @Test
    void a_rejection_at_one_barrier_does_not_hide_the_loss_from_a_new_one() {
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        assertRejected(arrive(0, 1));
        var other = arrive("other", 0, 1);
        cluster.tick(GRACE);

        assertRejected(other);
    }

    @Test
    void each_party_of_one_member_is_rejected_if_every_step_has_a_new_name() {
        assertPassed(arrive("step1", 0, 0, 2));
        cluster.crash(2);
        for (int party = 0; party < 2; party++) {
            var waiting = arrive("step2", 0);
            cluster.tick(GRACE);
            assertRejected(waiting);
        }

        assertPassesSlowly("step2", 0, 0, 2);
    }

    @Test
    void a_replacement_that_has_passed_one_barrier_is_awaited_at_the_others() {
        assertPassed(arrive("read", 0, 1, 2));
        assertPassed(arrive("write", 0, 1, 2));
        cluster.crash(2);
        assertRejected(arrive("read", 0, 1));

        assertPassesSlowly("read", 0, 1, 2);
        assertPassesSlowly("write", 0, 1, 2);
        assertPassesSlowly("new", 0, 1, 2);
    }

    @Test
    void the_survivors_continue_with_fewer_parties() {
        assertPassed(arrive(0, 1, 2));
        cluster.crash(2);
        assertRejected(arrive(0, 1));
        var first = Outcome.of(cluster.at(0).awaitBarrier("fewer", 2));
        cluster.settle();
        cluster.tick(2 * GRACE);

        assertPassed(List.of(first, Outcome.of(cluster.at(1).awaitBarrier("fewer", 2))));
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
                .mapToObj(node -> Outcome.of(cluster.at(node).awaitBarrier(barrier, 3)))
                .toList();
        cluster.settle();
        return parties;
    }

    private void assertPassed(List<CompletableFuture<Outcome<BarrierResult>>> parties) {
        parties.forEach(party -> assertTrue(cluster.settled(party).isDone()));
    }

    private void assertRejected(List<CompletableFuture<Outcome<BarrierResult>>> parties) {
        parties.forEach(party -> assertEquals(
                Optional.of(MemoryError.PARTY_LEFT), cluster.settled(party).rejection()));
    }
}
