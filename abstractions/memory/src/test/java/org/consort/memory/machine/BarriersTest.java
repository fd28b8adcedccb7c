package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.consort.Outcome;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.junit.jupiter.api.Test;

class BarriersTest {

    private final Cluster cluster = new Cluster(3);

    @Test
    void last_arrival_lets_all_parties_pass_the_barrier_at_the_same_log_index() {
        List<CompletableFuture<Outcome<BarrierResult>>> waiting = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            waiting.forEach(each -> assertFalse(each.isDone()));
            waiting.add(Outcome.of(cluster.at(i).awaitBarrier("b", 3)));
            cluster.settle();
        }
        long index = cluster.at(0).position().index();
        for (int i = 0; i < 3; i++) {
            assertEquals(new BarrierResult(index, i), waiting.get(i).join().orThrow());
        }
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(1).awaitBarrier("b", 1))).isDone());
    }

    @Test
    void writes_made_before_the_barrier_are_visible_to_all_parties_after_it() {
        cluster.settled(cluster.at(0).create("r", 64));
        List<Region> regions = new ArrayList<>();
        List<CompletableFuture<Outcome<BarrierResult>>> passed = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Session session = Session.on(cluster.at(i));
            Region region = session.region("r");
            region.setLong(8L * i, i + 1);
            passed.add(Outcome.of(session.awaitBarrier("b", 3)));
            regions.add(region);
        }
        cluster.settle();
        for (int i = 0; i < 3; i++) {
            assertTrue(passed.get(i).join().isDone());
            for (int j = 0; j < 3; j++) {
                assertEquals(j + 1, regions.get(i).getLong(8L * j));
            }
        }
    }

    @Test
    void arrival_is_withdrawn_after_the_bundle_is_replaced_even_if_the_group_is_busy_at_first() {
        Cluster.Node node = cluster.nodes.get(0);
        cluster.at(0).awaitBarrier("b", 2);
        cluster.settle();
        node.rejects = true;
        node.restore(node.save());
        var first = Outcome.of(cluster.at(1).awaitBarrier("other", 1));
        cluster.settle();
        assertTrue(first.join().isDone());
        node.rejects = false;
        node.fireTimers();
        cluster.settle();
        var second = Outcome.of(cluster.at(1).awaitBarrier("b", 2));
        cluster.settle();
        assertFalse(second.isDone(), "it passed with somebody who does not wait any more");
    }

    @Test
    void cancelled_or_timed_out_arrival_does_not_count_towards_opening_the_barrier() {
        CompletableFuture<Outcome<BarrierResult>> cancelled =
                Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        cancelled.cancel(false);
        // This caller times out before its arrival is in the log.
        Outcome.of(cluster.at(0).awaitBarrier("b", 2)).completeExceptionally(new TimeoutException());
        cluster.settle();
        CompletableFuture<Outcome<BarrierResult>> ofSession =
                Outcome.of(Session.on(cluster.at(0)).awaitBarrier("b", 2));
        cluster.settle();
        ofSession.cancel(false);
        cluster.settle();

        CompletableFuture<Outcome<BarrierResult>> one = Outcome.of(cluster.at(1).awaitBarrier("b", 2));
        cluster.settle();

        assertFalse(one.isDone(), "it passed with somebody who does not wait any more");
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(2).awaitBarrier("b", 2))).isDone());
    }

    @Test
    void party_that_cancels_and_immediately_arrives_again_counts_as_one_arrival() {
        var applied = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        var onItsWay = new CompletableFuture<CompletableFuture<Outcome<BarrierResult>>>();
        // This callback runs before the callbacks that the state machine has added to the same future.
        applied.whenComplete(
                (reply, gaveUp) -> onItsWay.complete(Outcome.of(cluster.at(0).awaitBarrier("b", 2))));
        applied.cancel(false);
        onItsWay.join().cancel(false);

        var last = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();

        assertFalse(last.isDone(), "it passed with itself");
        assertEquals(1, cluster.settled(cluster.at(1).awaitBarrier("b", 2)).arrival());
        assertEquals(0, last.join().orThrow().arrival());
    }

    @Test
    void session_that_cancels_and_immediately_arrives_again_counts_as_one_arrival() {
        cluster.settled(cluster.at(0).create("r", 8));
        Session session = Session.on(cluster.at(0));
        session.region("r").setLong(0, 1);
        var first = Outcome.of(session.awaitBarrier("b", 2));
        cluster.settle();
        var again = first.exceptionallyCompose(gaveUp -> Outcome.of(session.awaitBarrier("b", 2)));

        first.cancel(false);
        cluster.settle();

        assertFalse(again.isDone(), "it passed with itself");
    }

    @Test
    void party_that_completes_its_own_future_no_longer_counts_towards_opening_the_barrier() {
        var first = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        first.complete(new Outcome.Unknown<>("as by completeOnTimeout"));
        cluster.settle();

        var other = Outcome.of(cluster.at(1).awaitBarrier("b", 2));
        cluster.settle();

        assertFalse(other.isDone(), "it passed with somebody who does not wait any more");
    }

    @Test
    void party_that_completes_its_own_future_asynchronously_no_longer_counts_as_arrived() {
        var direct = cluster.at(0).awaitBarrier("b", 3);
        var ofSession = Session.on(cluster.at(0)).awaitBarrier("b", 3);
        cluster.settle();
        direct.completeAsync(() -> null, Runnable::run);
        ofSession.complete(null);
        cluster.settle();

        var one = cluster.at(1).awaitBarrier("b", 3);
        var two = cluster.at(2).awaitBarrier("b", 3);
        cluster.settle();

        assertFalse(one.isDone() || two.isDone(), "they passed with somebody who does not wait any more");
    }

    @Test
    void arrival_of_a_member_that_leaves_the_view_does_not_count_towards_opening_the_barrier() {
        CompletableFuture<Outcome<BarrierResult>> gone =
                Outcome.of(cluster.at(2).awaitBarrier("b", 2));
        cluster.settle();
        cluster.crash(2);
        assertInstanceOf(Outcome.Unknown.class, gone.join());
        CompletableFuture<Outcome<BarrierResult>> one = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        assertFalse(one.isDone());
        assertEquals(1, cluster.settled(cluster.at(1).awaitBarrier("b", 2)).arrival());
        assertEquals(0, one.join().orThrow().arrival());
    }

    @Test
    void different_party_count_is_rejected_while_a_party_is_waiting() {
        CompletableFuture<Outcome<BarrierResult>> one = Outcome.of(cluster.at(0).awaitBarrier("b", 3));
        cluster.settle();
        assertEquals(
                Optional.of(MemoryError.PARTIES_MISMATCH),
                cluster.settled(Outcome.of(cluster.at(1).awaitBarrier("b", 2))).rejection());
        assertTrue(cluster.settled(Outcome.of(cluster.at(0).leaveBarrier("b"))).isDone());
        assertEquals(Optional.of(MemoryError.WITHDRAWN), one.join().rejection());
        CompletableFuture<Outcome<BarrierResult>> two = Outcome.of(cluster.at(1).awaitBarrier("b", 2));
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(2).awaitBarrier("b", 2))).isDone());
        assertTrue(two.join().isDone());
    }

    @Test
    void joiner_receives_the_waiting_arrivals_and_can_complete_the_barrier() {
        CompletableFuture<Outcome<BarrierResult>> one = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        cluster.join();
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(3).awaitBarrier("b", 2))).isDone());
        assertTrue(one.join().isDone());
    }

    @Test
    void arrival_is_rejected_while_the_maximum_number_of_arrivals_is_waiting() {
        for (int i = 0; i < Limits.ARRIVALS; i++) {
            cluster.at(0).awaitBarrier("b" + i / 4000, 4001);
        }
        assertEquals(
                Optional.of(MemoryError.LIMIT),
                cluster.settled(Outcome.of(cluster.at(1).awaitBarrier("c", 2))).rejection());
        cluster.crash(0);
        cluster.at(0).awaitBarrier("c", 2);
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(1).awaitBarrier("c", 2))).isDone());
    }

    @Test
    void session_rejects_an_invalid_barrier_name_or_party_count_and_publishes_no_writes() {
        cluster.settled(cluster.at(0).create("unreleased", 8));
        Session session = Session.on(cluster.at(0));
        session.region("unreleased").setLong(0, 1);

        assertThrows(IllegalArgumentException.class, () -> Outcome.of(session.awaitBarrier("step 1", 1)));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(session.awaitBarrier("step", 0)));
        assertTrue(session.unreleasedBytes() > 0);
    }
}
