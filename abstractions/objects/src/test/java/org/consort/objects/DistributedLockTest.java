package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.RejectedException;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.consort.spi.Blocking;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@OnEachKindOfThread
class DistributedLockTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private long unguarded;

    private DistributedLock lock(String member) {
        return DistributedLock.of(consort.group(member), "x");
    }

    private DistributedReadWriteLock pair(String member) {
        return DistributedReadWriteLock.of(consort.group(member), "x");
    }

    private static boolean isFree(Lock lock) {
        return Caller.start(() -> {
                    boolean isFree = lock.tryLock();
                    if (isFree) {
                        lock.unlock();
                    }
                    return isFree;
                })
                .join();
    }

    private Caller<Long> lockAndUnlock(String member) {
        DistributedLock lock = lock(member);
        return Caller.start(() -> {
            lock.lockInterruptibly();
            long token = lock.fencingToken();
            lock.unlock();
            return token;
        });
    }

    @Test
    void lock_is_mutually_exclusive_across_members_and_fencing_tokens_increase() {
        AtomicLong lastToken = new AtomicLong();
        Caller.onAll(consort.groups(), 3, group -> () -> {
            DistributedLock lock = DistributedLock.of(group, "x");
            for (int i = 0; i < 50; i++) {
                lock.lock();
                assertTrue(lastToken.getAndSet(lock.fencingToken()) < lock.fencingToken());
                long seen = unguarded;
                group.readPoint().join();
                unguarded = seen + 1;
                lock.unlock();
            }
            return 0;
        });
        assertEquals(450, unguarded);
    }

    @Test
    void lock_is_reentrant_across_instances_and_owned_by_the_locking_thread() {
        lock("a").lock();
        long token = lock("a").fencingToken();
        assertTrue(lock("a").tryLock());
        assertEquals(token, lock("a").fencingToken());
        assertFalse(isFree(lock("a")));
        DistributedLock same = lock("a");
        Caller<?> stranger = Caller.start(Executors.callable(same::unlock));
        assertInstanceOf(IllegalMonitorStateException.class, stranger.failure());

        lock("a").unlock();
        assertFalse(isFree(lock("b")));
        lock("a").unlock();
        assertTrue(isFree(lock("b")));
        assertThrows(IllegalMonitorStateException.class, same::unlock);
    }

    @Test
    void try_lock_acquires_a_free_lock_even_with_a_timeout_shorter_than_a_round_trip() throws InterruptedException {
        assertTrue(lock("a").tryLock(1, TimeUnit.NANOSECONDS));
        assertFalse(lock("b").tryLock(Long.MIN_VALUE, TimeUnit.DAYS));
    }

    @Test
    void a_timeout_or_an_interrupt_withdraws_the_request() throws InterruptedException {
        lock("a").lock();
        long begin = System.nanoTime();
        assertFalse(lock("b").tryLock(100, TimeUnit.MILLISECONDS));
        assertTrue(System.nanoTime() - begin >= 100_000_000);
        Caller.awaitLocks(consort.group("a"), 1);

        Caller<Long> waiter = lockAndUnlock("c");
        Caller.awaitLocks(consort.group("a"), 2);
        waiter.thread().interrupt();
        assertInstanceOf(InterruptedException.class, waiter.failure());
        Caller.awaitLocks(consort.group("a"), 1);
    }

    @Test
    void lock_and_unlock_preserve_the_interrupt_flag() {
        Thread.currentThread().interrupt();
        lock("a").lock();
        lock("a").unlock();
        assertTrue(Thread.interrupted());
    }

    @Test
    void waiters_acquire_the_lock_in_order_when_the_holder_crashes() {
        DistributedLock held = lock("a");
        held.lock();
        Caller<Long> first = lockAndUnlock("c");
        Caller.awaitLocks(consort.group("b"), 2);
        Caller<Long> second = lockAndUnlock("b");
        Caller.awaitLocks(consort.group("b"), 3);
        Caller<Long> doomed = lockAndUnlock("a");

        consort.kill("a");

        assertTrue(held.fencingToken() < first.join());
        assertTrue(first.join() < second.join());
        assertInstanceOf(NotExecutedException.class, doomed.failure());
        assertThrows(LockLostException.class, held::unlock);
    }

    @Test
    void paused_holder_is_notified_of_the_lost_lock_and_its_fenced_writes_are_rejected() throws InterruptedException {
        DistributedLock held = lock("a");
        held.lock();
        held.lock();
        BlockingQueue<String> losses = new LinkedBlockingQueue<>();
        held.grant().onLost(losses::add);
        DistributedMap<String, String> fenced = map("a").fencedBy(held.grant());
        fenced.put("owner", "a");

        consort.pause("a");
        Caller<String> duringPause = Caller.start(() -> fenced.put("owner", "a, paused"));
        consort.awaitView("b", "c");
        consort.group("b").get(Database.class).unlock(held.grant().handle()).join();
        lock("b").lock();
        map("b").unfenced().fencedBy(lock("b").grant()).put("owner", "b");
        assertFalse(held.isHeldByCurrentThread());
        consort.resume("a");
        consort.awaitView("a", "b", "c");

        assertTrue(Caller.next(losses).startsWith("lock 'x' was lost"));
        assertInstanceOf(ConsortException.class, duringPause.failure());
        RejectedException late = assertThrows(RejectedException.class, () -> fenced.put("owner", "a, late"));
        assertEquals(DatabaseError.STALE_TOKEN, late.errorCode());
        // The group also rejects a write with the stale token when the write bypasses the map's local check.
        Transaction unchecked = Transaction.builder()
                .ifHeld(held.grant().handle())
                .delete("map.m", Key.of("owner"))
                .build();
        assertTrue(Outcome.of(consort.group("a").get(Database.class).submit(unchecked))
                .join()
                .isRejected(DatabaseError.STALE_TOKEN));
        assertEquals(Optional.of("b"), map("c").getLinearizable("owner"));
        assertThrows(LockLostException.class, held::lock);
        assertThrows(LockLostException.class, held::unlock);
        assertThrows(LockLostException.class, held::unlock);
        lock("b").unlock();
        assertTrue(held.tryLock());
    }

    @Test
    void group_rejects_a_fenced_write_before_the_holder_learns_that_the_lock_was_released() {
        DistributedLock held = lock("a");
        held.lock();
        DistributedMap<String, String> fenced = map("c").fencedBy(held.grant());
        fenced.put("k", "in time");
        // Block the holder's callback thread, on which the holder would be notified of the release.
        CompletableFuture<Void> isChecked = new CompletableFuture<>();
        consort.group("a").listen(new GroupListener() {
            @Override
            public void onView(View view) {
                isChecked.join();
            }
        });
        consort.group("a").get(Database.class).unlock(held.grant().handle());
        Caller.awaitLocks(consort.group("c"), 0);

        assertEquals(
                DatabaseError.STALE_TOKEN,
                assertThrows(RejectedException.class, () -> fenced.put("k", "late"))
                        .errorCode());
        isChecked.complete(null);
    }

    @Test
    void grant_stays_valid_and_ends_on_unlock_even_while_a_group_listener_blocks() {
        DistributedLock held = lock("a");
        held.lock();
        Grant grant = held.grant();
        Group group = consort.group("a");
        CompletableFuture<Void> isChecked = new CompletableFuture<>();
        group.listen(new GroupListener() {
            @Override
            public void onView(View view) {
                isChecked.join();
            }
        });
        try {
            long untilNanos =
                    System.nanoTime() + group.status().suspicionTimeout().toNanos();
            Await.real(30_000).until("more than a grant has passed", () -> System.nanoTime() > untilNanos);
            assertTrue(grant.isValid());

            group.get(Database.class).unlock(grant.handle());

            Await.real(30_000).until("it is lost", () -> !grant.isValid());
        } finally {
            isChecked.complete(null);
        }
    }

    @Test
    void holder_keeps_the_lock_across_a_stack_change() {
        lock("b").lock();
        Caller<Long> waiter = lockAndUnlock("c");
        Caller.awaitLocks(consort.group("a"), 2);
        consort.group("a")
                .admin()
                .changeStack(
                        new ProtocolStack("quorum", consort.group("a").stack().transport(), Map.of()))
                .join();
        long token = lock("b").fencingToken();
        assertFalse(waiter.result().isDone());
        lock("b").unlock();
        assertTrue(token < waiter.join());
    }

    @Test
    void holder_keeps_the_lock_while_another_member_hangs_and_is_excluded() {
        lock("b").lock();
        consort.pause("a");
        consort.awaitView("b", "c");
        assertTrue(lock("b").isHeldByCurrentThread());
        lock("b").unlock();
    }

    @Test
    void holder_that_loses_contact_with_the_majority_gives_up_its_lock_even_without_being_excluded()
            throws InterruptedException {
        lock("a").lock();
        BlockingQueue<String> losses = new LinkedBlockingQueue<>();
        lock("a").grant().onLost(losses::add);
        consort.pause("b");
        consort.pause("c");
        Caller.next(losses);
        consort.resume("b");
        consort.resume("c");
        Database database = consort.group("b").get(Database.class);
        Grant lost = lock("a").grant();
        Caller<Long> next = lockAndUnlock("b");
        Caller.awaitLocks(consort.group("b"), 2);
        Caller.awaitAt(consort.group("b"), () -> !database.isHeld(lost.handle()));
        assertFalse(next.result().isDone());

        assertThrows(LockLostException.class, lock("a")::unlock);
        next.join();
    }

    @Test
    void waiter_whose_member_is_excluded_acquires_the_lock_after_the_rejoin() {
        lock("a").lock();
        Caller<Long> waiter = lockAndUnlock("c");
        Caller.awaitLocks(consort.group("a"), 2);
        consort.cut("c");
        assertFalse(lock("c").tryLock());
        consort.awaitView("a", "b");
        lock("a").unlock();
        consort.heal();
        waiter.join();
    }

    @Test
    void locking_from_a_group_callback_is_rejected_before_anything_is_sent() {
        DistributedLock lock = lock("a");
        CompletableFuture<Void> called = new CompletableFuture<>();
        CompletableFuture<Void> locked = called.thenRun(lock::lock);
        consort.group("a").listen(new GroupListener() {
            @Override
            public void onView(View view) {
                called.complete(null);
            }
        });
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(CompletionException.class, locked::join).getCause());
        assertEquals(Map.of(), consort.group("a").get(Database.class).tables());
    }

    @Test
    void readers_share_the_lock_and_a_waiting_writer_precedes_later_readers() {
        pair("a").readLock().lock();
        assertTrue(isFree(pair("b").readLock()));
        assertThrows(IllegalStateException.class, pair("a").writeLock()::lock);
        Caller<Long> writer = lockAndUnlock("c");
        Caller.awaitLocks(consort.group("a"), 2);
        assertFalse(isFree(pair("b").readLock()));
        pair("a").readLock().unlock();
        writer.join();
    }

    @Test
    void write_lock_holder_can_downgrade_to_a_read_lock_while_another_writer_of_its_node_waits() {
        pair("a").writeLock().lock();
        Caller<Long> writer = lockAndUnlock("a");
        Caller.awaitLocks(consort.group("a"), 2);
        pair("a").readLock().lock();
        pair("a").writeLock().unlock();
        Caller.awaitLocks(consort.group("a"), 2);
        assertFalse(writer.result().isDone());
        pair("a").readLock().unlock();
        writer.join();
    }

    @Test
    void waiter_keeps_its_queue_position_when_an_earlier_waiter_on_its_node_is_interrupted() {
        lock("a").lock();
        List<Caller<Long>> waiters = new ArrayList<>();
        for (String member : List.of("b", "b", "c")) {
            waiters.add(lockAndUnlock(member));
            Caller.awaitLocks(consort.group("a"), 1 + waiters.size());
        }
        waiters.get(0).thread().interrupt();
        assertInstanceOf(InterruptedException.class, waiters.get(0).failure());

        lock("a").unlock();

        assertTrue(waiters.get(1).join() < waiters.get(2).join());
    }

    @Test
    void readers_beyond_the_request_limit_of_a_node_wait_locally_and_all_get_the_lock() {
        int inGroup = LockQueues.NODE_REQUESTS / 2;
        Phaser allHold = new Phaser(inGroup + 4);
        Lock readLock = pair("b").readLock();
        lock("a").lock();
        List<Caller<Boolean>> readers = Stream.generate(() -> Caller.start(ThreadKind.PLAIN, () -> {
                    readLock.lock();
                    allHold.arriveAndAwaitAdvance();
                    readLock.unlock();
                    return true;
                }))
                .limit(inGroup + 4)
                .toList();
        readers.forEach(DistributedLockTest::awaitParked);
        Caller.awaitLocks(consort.group("b"), 1 + inGroup);

        lock("a").unlock();

        readers.forEach(Caller::join);
    }

    @Test
    void try_lock_acquires_a_free_lock_even_if_the_request_limit_of_the_node_is_reached() {
        Session session = Session.of(consort.group("a"));
        for (int i = 0; i < LockQueues.NODE_REQUESTS; i++) {
            session.lockQueues().add(Key.of("x"), new CompletableFuture<>());
        }

        assertTrue(isFree(DistributedReadWriteLock.of(session.group(), "x").readLock()));
    }

    private static void awaitParked(Caller<?> caller) {
        Await.real(30_000).until("it waits", () -> caller.thread().getState() == Thread.State.TIMED_WAITING);
    }

    private DistributedMap<String, String> map(String member) {
        return DistributedMap.of(consort.group(member), "m", String.class, String.class);
    }

    @Test
    void common_pool_tasks_started_by_the_holder_do_not_reenter_the_lock_as_the_holder() {
        DistributedLock lock = lock("a");
        Set<Long> tokens = ConcurrentHashMap.newKeySet();
        lock.lock();
        tokens.add(lock.fencingToken());
        // Start more tasks than the common pool has spare threads.
        CompletableFuture<?>[] tasks = Stream.generate(() -> CompletableFuture.runAsync(() -> {
                    lock.lock();
                    tokens.add(lock.fencingToken());
                    lock.unlock();
                }))
                .limit(300)
                .toArray(CompletableFuture<?>[]::new);
        DistributedCounter.of(consort.group("a"), "n").incrementAndGet();
        lock.unlock();
        Blocking.join(CompletableFuture.allOf(tasks));

        assertEquals(301, tokens.size());
    }

    @Test
    void holder_is_notified_of_the_lost_lock_when_someone_else_unlocks_it() {
        lock("a").lock();
        CompletableFuture<String> lost = new CompletableFuture<>();
        lock("a").grant().onLost(lost::complete);

        consort.group("a")
                .get(Database.class)
                .unlock(lock("a").grant().handle())
                .join();

        assertFalse(lock("a").isHeldByCurrentThread());
        assertTrue(lost.join().contains("someone else"));
        assertThrows(LockLostException.class, lock("a")::unlock);
    }
}
