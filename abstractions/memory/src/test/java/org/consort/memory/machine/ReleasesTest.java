package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.testkit.abstraction.UpdatableApi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how a session sees its own buffered writes, and what happens to those writes when a release succeeds or fails.
 */
class ReleasesTest {

    private final Cluster cluster = new Cluster(3);
    private final Session session = Session.on(cluster.at(0));
    private final Region here = session.region("r");
    private final Session beside = Session.on(cluster.at(0));
    private final Region there = Session.on(cluster.at(1)).region("r");

    @BeforeEach
    void create_region() {
        cluster.settled(cluster.at(0).create("r", 1 << 20));
    }

    @Test
    void plain_write_is_visible_only_to_its_session_until_it_is_released() {
        here.setLong(0, 1);
        here.setLong(72, 2);
        assertEquals(1, here.getLong(0));
        assertEquals(0, beside.region("r").getLong(0));
        assertEquals(0, there.getLong(0));
        assertTrue(cluster.settled(Outcome.of(session.release())).isDone());
        assertEquals(1, beside.region("r").getLong(0));
        assertEquals(2, there.getLong(72));
    }

    @Test
    void release_without_writes_adds_no_log_entry() {
        long before = cluster.at(0).position().index();
        assertEquals(before, cluster.settled(session.release()));
        assertEquals(before, cluster.at(0).position().index());
    }

    @Test
    void session_reads_its_own_write_while_in_flight_and_the_replicated_value_afterwards() {
        here.setLong(0, 1);
        CompletableFuture<Outcome<Long>> one = Outcome.of(session.release());
        assertEquals(1, here.getLong(0));
        here.setByte(1, (byte) 1);
        assertEquals(257, here.getLong(0));
        CompletableFuture<Outcome<Long>> foreign = Outcome.of(there.setRelease(NumberType.LONG, 0, 0x50000L));
        assertTrue(cluster.settled(one).isDone() && foreign.join().isDone());
        assertEquals(0x50100, here.getLong(0));
        assertEquals(0x50000, there.getLong(0));
        session.discard();
        assertEquals(0x50000, here.getLong(0));
    }

    @Test
    void own_applied_write_does_not_hide_a_later_write_even_before_its_future_completes() {
        Cluster.Node node = cluster.nodes.get(0);
        node.lags = true;
        here.setLong(0, 1);
        CompletableFuture<Outcome<Long>> own = Outcome.of(session.release());
        cluster.settle();
        CompletableFuture<Outcome<Long>> foreign = Outcome.of(there.setRelease(NumberType.LONG, 0, 2L));
        cluster.settled(foreign);
        assertEquals(1, here.getLong(0));
        node.step();
        assertEquals(1, here.getLong(0));
        node.step();
        assertFalse(own.isDone());
        assertEquals(2, here.getLong(0));
    }

    @Test
    void rejected_writes_are_kept_for_the_next_release_unless_overwritten_since() {
        Cluster.Node node = cluster.nodes.get(0);
        here.set(0, new byte[] {1, 1, 1, 1});
        node.rejects = true;
        CompletableFuture<Outcome<Long>> rejected = Outcome.of(session.release());
        node.rejects = false;
        here.set(1, new byte[] {2, 2});
        CompletableFuture<Outcome<Long>> later = Outcome.of(session.release());
        here.setByte(2, (byte) 3);
        assertArrayEquals(new byte[] {1, 2, 3, 1}, here.get(0, new byte[4]));
        assertInstanceOf(Outcome.NotExecuted.class, cluster.settled(rejected));
        assertTrue(later.join().isDone());
        assertArrayEquals(new byte[] {1, 2, 3, 1}, here.get(0, new byte[4]));
        assertArrayEquals(new byte[] {0, 2, 2, 0}, there.get(0, new byte[4]));
        assertTrue(
                cluster.settled(Outcome.of(there.setRelease(1, new byte[] {9}))).isDone());
        assertTrue(cluster.settled(Outcome.of(session.release())).isDone());
        assertArrayEquals(new byte[] {1, 9, 3, 1}, there.get(0, new byte[4]));
        assertArrayEquals(new byte[] {1, 9, 3, 1}, here.get(0, new byte[4]));
    }

    @Test
    void writes_with_an_unknown_outcome_are_dropped_instead_of_being_sent_again() {
        here.setLong(0, 1);
        CompletableFuture<Outcome<Long>> unknown = Outcome.of(session.release());
        here.setLong(8, 2);
        cluster.crash(0);
        assertInstanceOf(Outcome.Unknown.class, unknown.join());
        assertEquals(0, here.getLong(0));
        assertEquals(2, here.getLong(8));
        Outcome<Long> between = Outcome.of(session.release()).join();
        assertEquals(
                Outcome.Reason.NOT_A_MEMBER,
                assertInstanceOf(Outcome.NotExecuted.class, between).reason());
        assertEquals(2, here.getLong(8));
    }

    @Test
    void empty_release_and_barrier_fail_if_an_earlier_pending_release_fails() {
        cluster.settled(cluster.at(0).create("s", 8));
        session.region("s").setLong(0, 1);
        cluster.at(0).drop("s");
        var first = Outcome.of(session.release());
        var second = Outcome.of(session.release());
        var barrier = Outcome.of(session.awaitBarrier("b", 1));
        here.setLong(0, 1);
        var barrierAfterWrite = Outcome.of(session.awaitBarrier("c", 1));

        assertTrue(cluster.settled(first).isRejected(MemoryError.NO_SUCH_REGION));
        assertEquals(first.join(), cluster.settled(second));
        assertEquals(first.join(), cluster.settled(barrier));
        assertEquals(first.join(), cluster.settled(barrierAfterWrite));
    }

    @Test
    void failed_atomic_operation_that_carried_no_writes_does_not_fail_the_next_release() {
        cluster.at(0).drop("r");
        var added = Outcome.of(here.getAndAdd(NumberType.LONG, 0, 1L));

        assertTrue(cluster.settled(Outcome.of(session.release())).isDone());
        assertFalse(added.join().isDone());
    }

    @Test
    void rejected_writes_stay_in_the_session_until_they_are_discarded() {
        cluster.settled(cluster.at(0).create("s", 8));
        session.region("s").setLong(0, 1);
        here.setLong(0, 1);
        cluster.settled(cluster.at(1).drop("s"));
        assertEquals(
                Optional.of(MemoryError.NO_SUCH_REGION),
                cluster.settled(Outcome.of(session.release())).rejection());
        assertEquals(0, there.getLong(0));
        assertEquals(1, here.getLong(0));
        assertTrue(session.unreleasedBytes() > 0);
        session.discard();
        assertEquals(0, here.getLong(0));
    }

    @Test
    void get_acquire_waits_until_the_pending_set_release_of_its_session_has_completed() {
        CompletableFuture<Outcome<Long>> release = Outcome.of(here.setRelease(NumberType.LONG, 0, 1L));
        CompletableFuture<Outcome<Long>> acquire = Outcome.of(here.getAcquire(NumberType.LONG, 8));
        assertFalse(acquire.isDone());
        cluster.settled(there.setRelease(NumberType.LONG, 8, 5L));
        assertTrue(release.isDone() && acquire.isDone());
        assertTrue(Outcome.of(here.getAcquire(NumberType.LONG, 8)).isDone());
    }

    @Test
    void volatile_and_acquire_reads_see_the_unpublished_writes_of_their_own_session() {
        here.setShort(2, (short) 7);
        assertEquals(7 << 16, cluster.settled(here.getVolatile(NumberType.INT, 0)));
        assertEquals(7 << 16, cluster.settled(here.getAcquire(NumberType.INT, 0)));
        cluster.nodes.get(0).rejects = true;
        CompletableFuture<Outcome<Long>> rejected = Outcome.of(session.release());
        CompletableFuture<Outcome<Integer>> read = Outcome.of(here.getAcquire(NumberType.INT, 0));
        assertFalse(cluster.settled(rejected).isDone());
        assertEquals(7 << 16, read.join().orThrow());
    }

    @Test
    void size_of_the_unreleased_writes_of_a_session_is_limited() {
        here.set(0, new byte[1 << 20]);
        Session scattered = Session.on(cluster.at(0));
        Region region = scattered.region("r");
        ConsortException full = assertThrows(ConsortException.class, () -> {
            for (int i = 0; i < 1 << 20; i += 2) {
                region.setByte(i, (byte) 1);
            }
        });
        assertEquals(Optional.of(MemoryError.LIMIT), full.outcome().rejection());
        assertTrue(cluster.settled(Outcome.of(scattered.release())).isDone());
        assertEquals(1, there.getByte(100_000));
        assertEquals(0, there.getByte(100_001));
        assertTrue(cluster.settled(Outcome.of(session.release())).isDone());
    }

    @Test
    void session_reads_and_writes_fail_as_not_executed_while_the_bundle_is_being_replaced() {
        UpdatableApi<Memory> api = new UpdatableApi<>(Memory.class, cluster.at(0));
        api.detach(cluster.nodes.get(0).model.detach());
        Session held = Session.on(api.get());
        assertThrows(ConsortException.class, () -> held.region("r").getLong(0));
        assertInstanceOf(
                Outcome.NotExecuted.class,
                Outcome.of(held.region("r").setRelease(NumberType.LONG, 0, 1L)).join());
        assertInstanceOf(
                Outcome.NotExecuted.class,
                Outcome.of(held.region("r").getVolatile(NumberType.LONG, 0)).join());
    }

    @Test
    void session_keeps_its_unpublished_writes_when_the_model_bundle_is_replaced() {
        UpdatableApi<Memory> api = new UpdatableApi<>(Memory.class, cluster.at(0));
        Session held = Session.on(api.get());
        Region region = held.region("r");
        cluster.settled(region.setRelease(NumberType.LONG, 8, 3L));
        region.setLong(0, 1);
        Cluster.Node old = cluster.nodes.get(0);
        old.machine.stop();
        api.detach(old.model.detach());
        cluster.nodes.remove(old);
        assertThrows(ConsortException.class, () -> region.getLong(8));
        assertInstanceOf(Outcome.NotExecuted.class, Outcome.of(held.release()).join());
        Cluster.Node next = cluster.join();
        api.attach(next.model.api());
        assertEquals(3, region.getLong(8));
        assertEquals(1, region.getLong(0));
        assertTrue(cluster.settled(Outcome.of(held.release())).isDone());
        assertEquals(1, there.getLong(0));
    }
}
