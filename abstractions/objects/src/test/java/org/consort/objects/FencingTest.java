package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

class FencingTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Group group;
    private DistributedMap<String, Integer> map;
    private DistributedLock lock;

    @BeforeEach
    void set_up() {
        group = consort.group("a");
        map = DistributedMap.of(group, "m", String.class, Integer.class);
        lock = DistributedLock.of(group, "x");
        map.put("k", 0);
    }

    /** Releases a lock as an operator does. */
    private void takeAway(Grant grant) {
        group.get(Database.class).unlock(grant.handle()).join();
    }

    private static void assertRefused(Executable write) {
        assertEquals(
                DatabaseError.STALE_TOKEN,
                assertThrows(RejectedException.class, write).errorCode());
    }

    @Test
    void thread_that_has_lost_its_lock_changes_no_object_until_it_has_unlocked() throws InterruptedException {
        DistributedCounter counter = DistributedCounter.of(group, "n");
        WorkQueue<String> queue = WorkQueue.of(group, "q", String.class);
        List.of("taken", "free").forEach(queue::add);
        lock.lock();
        var item = queue.take();

        takeAway(lock.grant());

        List.<Executable>of(
                        () -> map.put("k", 1),
                        () -> map.putIfAbsent("new", 1),
                        () -> map.putAll(Map.of("k", 1, "new", 1)),
                        () -> Outcome.of(map.putAsync("k", 1)).join().orThrow(),
                        () -> map.merge("k", 1, Integer::sum),
                        () -> map.replace("k", 1),
                        () -> map.replace("k", 0, 1),
                        () -> map.remove("k"),
                        () -> map.values().removeIf(value -> true),
                        map::clear,
                        counter::incrementAndGet,
                        () -> counter.compareAndSet(0, 1),
                        () -> queue.add("late"),
                        queue::take,
                        item::ack,
                        () -> Topic.of(group, "t", String.class).publish("late"),
                        DistributedCountDownLatch.of(group, "l", 1)::countDown)
                .forEach(FencingTest::assertRefused);
        assertEquals(Map.of("k", 0), map);
        assertEquals(0, counter.get());
        assertEquals(2, queue.size());

        assertThrows(LockLostException.class, lock::unlock);
        assertEquals(0, map.put("k", 1));
        assertTrue(item.ack());
    }

    @Test
    void group_rejects_a_write_whose_thread_was_paused_after_the_local_check() {
        lock.lock();
        Transaction write = Table.of(group, "map.m")
                .fence()
                .guard(Transaction.builder().delete("map.m", Key.of("k")).build());
        lock.unlock();

        assertTrue(Outcome.of(group.get(Database.class).submit(write)).join().isRejected(DatabaseError.STALE_TOKEN));
    }

    @Test
    void lost_lock_fences_neither_unfenced_views_nor_other_threads_nor_id_generators() {
        lock.lock();
        takeAway(lock.grant());

        assertEquals(0, map.unfenced().put("k", 1));
        assertEquals(1, Caller.start(() -> map.put("k", 2)).join());
        assertEquals(1, DistributedCounter.of(group, "n").unfenced().incrementAndGet());
        assertTrue(IdGenerator.of(group, "ids").next() > 0);
        assertThrows(LockLostException.class, lock::unlock);
    }

    @Test
    void every_lock_of_the_thread_fences_its_writes() {
        DistributedLock inner = DistributedLock.of(group, "y");
        lock.lock();
        inner.lock();
        takeAway(lock.grant());

        assertRefused(() -> map.put("k", 1));
        assertThrows(LockLostException.class, lock::unlock);
        assertEquals(0, map.put("k", 1));
        inner.unlock();
    }

    @Test
    void two_lost_locks_can_be_released_in_one_finally_block() {
        DistributedLock inner = DistributedLock.of(group, "y");
        lock.lock();
        inner.lock();
        takeAway(lock.grant());
        takeAway(inner.grant());
        Caller.awaitAt(group, () -> !lock.isHeldByCurrentThread() && !inner.isHeldByCurrentThread());

        inner.unlock();
        assertThrows(LockLostException.class, lock::unlock);

        assertEquals(0, map.put("k", 1));
    }

    @Test
    void lock_fences_writes_through_another_node_of_its_group_but_not_to_a_later_group_of_that_name() {
        Map<String, Integer> atB = DistributedMap.of(consort.start("b"), "m", String.class, Integer.class);
        consort.awaitView("a", "b");
        lock.lock();
        takeAway(lock.grant());
        assertRefused(() -> atB.put("k", 1));

        Group other = Caller.start(() -> {
                    List.of("b", "a").forEach(consort::stop);
                    return consort.start("a");
                })
                .join();

        assertEquals(1, DistributedCounter.of(other, "n").incrementAndGet());
        assertThrows(LockLostException.class, lock::unlock);
    }

    @Test
    void leaders_task_and_the_threads_that_it_fences_write_nothing_after_the_loss() {
        CompletableFuture<Grant> led = new CompletableFuture<>();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        CompletableFuture<Outcome<Optional<Integer>>> late = new CompletableFuture<>();
        try (Registration unused = LeaderElection.of(group, "e").run(grant -> {
            led.complete(grant);
            lost.join();
            late.complete(Outcome.of(map.removeAsync("other")).join());
        })) {
            takeAway(led.join());
            lost.complete(null);

            assertTrue(late.join().isRejected(DatabaseError.STALE_TOKEN));
        }
        try (Registration unused = led.join().fenceThisThread()) {
            assertRefused(() -> map.put("k", 1));
        }
        assertEquals(0, map.put("k", 1));
    }

    @Test
    void batches_leave_room_for_the_most_locks_that_a_thread_may_hold() {
        List<DistributedLock> locks = IntStream.rangeClosed(0, Fence.LIMIT)
                .mapToObj(i -> DistributedLock.of(group, "lock" + i))
                .toList();
        locks.forEach(DistributedLock::lock);
        try {
            assertThrows(IllegalStateException.class, () -> map.put("k", 1));
        } finally {
            locks.get(0).unlock();
        }
        try {
            map.putAll(IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> "k" + i, i -> i)));
        } finally {
            locks.stream().skip(1).forEach(DistributedLock::unlock);
        }

        assertEquals(101, map.size());
    }
}
