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
    void the_last_to_come_lets_all_pass_at_one_place_of_the_log() {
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
    void who_passes_sees_what_was_written_before_by_those_who_came() {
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
    void who_waited_when_the_bundle_was_replaced_does_not_count_though_the_group_is_busy_then() {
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
    void who_has_given_up_does_not_count() {
        CompletableFuture<Outcome<BarrierResult>> cancelled =
                Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        cancelled.cancel(false);
        // This one gives up before its arrival is in the log.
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
    void who_gives_up_and_arrives_again_at_once_counts_once() {
        var applied = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        var onItsWay = new CompletableFuture<CompletableFuture<Outcome<BarrierResult>>>();
        // This stage runs before those that the state machine has added.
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
    void a_session_that_gives_up_and_arrives_again_at_once_counts_once() {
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
    void who_completes_the_future_with_a_value_of_its_own_does_not_count() {
        var first = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        first.complete(new Outcome.Unknown<>("as by completeOnTimeout"));
        cluster.settle();

        var other = Outcome.of(cluster.at(1).awaitBarrier("b", 2));
        cluster.settle();

        assertFalse(other.isDone(), "it passed with somebody who does not wait any more");
    }

    @Test
    void a_party_that_completes_the_future_asynchronously_does_not_count() {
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
    void who_leaves_the_view_does_not_count() {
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
    void another_number_of_parties_is_refused_as_long_as_somebody_waits() {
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
    void a_joiner_finds_who_waits_and_can_be_the_last() {
        CompletableFuture<Outcome<BarrierResult>> one = Outcome.of(cluster.at(0).awaitBarrier("b", 2));
        cluster.settle();
        cluster.join();
        assertTrue(
                cluster.settled(Outcome.of(cluster.at(3).awaitBarrier("b", 2))).isDone());
        assertTrue(one.join().isDone());
    }

    @Test
    void as_many_as_are_bearable_wait() {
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
    void a_session_refuses_an_invalid_barrier_and_releases_nothing() {
        cluster.settled(cluster.at(0).create("unreleased", 8));
        Session session = Session.on(cluster.at(0));
        session.region("unreleased").setLong(0, 1);

        assertThrows(IllegalArgumentException.class, () -> Outcome.of(session.awaitBarrier("step 1", 1)));
        assertThrows(IllegalArgumentException.class, () -> Outcome.of(session.awaitBarrier("step", 0)));
        assertTrue(session.unreleasedBytes() > 0);
    }
}
