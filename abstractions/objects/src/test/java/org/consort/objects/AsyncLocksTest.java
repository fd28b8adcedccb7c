package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AsyncLocksTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Group group;
    private DistributedLock lock;

    @BeforeEach
    void set_up() {
        group = consort.group("a");
        lock = DistributedLock.of(group.nonBlocking(), "x");
    }

    @Test
    void handle_excludes_every_thread_until_any_thread_releases_it() {
        HeldLock first = lock.lockAsync().join();
        assertFalse(lock.tryLock());
        assertEquals(Optional.empty(), lock.tryLockAsync(Duration.ZERO).join());
        CompletableFuture<Optional<HeldLock>> second = lock.tryLockAsync(Duration.ofMinutes(1));

        Caller.start(first::releaseAsync).join().join();

        try (HeldLock held = second.join().orElseThrow()) {
            first.close();
            assertTrue(held.grant().fencingToken() > first.grant().fencingToken());
            assertTrue(held.grant().isValid() && !first.grant().isValid());
        }
        Caller.awaitLocks(group, 0);
    }

    @Test
    void more_requests_wait_than_the_group_and_the_pools_have_room_for() {
        HeldLock first = lock.lockAsync().join();
        AtomicInteger inside = new AtomicInteger();
        List<CompletableFuture<Void>> turns = IntStream.range(0, ListenerPool.MAX_THREADS + 100)
                .mapToObj(i -> lock.lockAsync().thenCompose(held -> {
                    assertEquals(1, inside.incrementAndGet());
                    inside.decrementAndGet();
                    return held.releaseAsync();
                }))
                .toList();
        Caller.awaitLocks(group, 1 + LockQueues.NODE_REQUESTS / 2);

        first.close();

        turns.forEach(CompletableFuture::join);
        Caller.awaitLocks(group, 0);
    }

    @Test
    void request_that_is_cancelled_or_times_out_leaves_nothing_behind() {
        try (HeldLock unused = lock.lockAsync().join()) {
            CompletableFuture<HeldLock> waiting = lock.lockAsync();
            Caller.awaitLocks(group, 2);
            waiting.cancel(false);
            assertEquals(
                    Optional.empty(), lock.tryLockAsync(Duration.ofMillis(50)).join());
            Caller.awaitLocks(group, 1);
        }
        for (int i = 0; i < 200; i++) {
            CompletableFuture<HeldLock> racing = lock.lockAsync();
            if (i % 2 == 0) {
                group.readPoint().join();
            }
            if (!racing.cancel(false)) {
                racing.join().close();
            }
        }
        lock.lockAsync().join().close();
        Caller.awaitLocks(group, 0);
    }

    @Test
    void timeout_of_a_derived_future_withdraws_the_request() {
        try (HeldLock unused = lock.lockAsync().join()) {
            CompletableFuture<Void> work =
                    lock.lockAsync().thenApply(held -> held).thenAccept(HeldLock::close);
            Caller.awaitLocks(group, 2);

            assertInstanceOf(TimeoutException.class, Caller.failureOf(work.orTimeout(0, TimeUnit.SECONDS)));

            Caller.awaitLocks(group, 1);
        }
    }

    @Test
    void stage_that_is_cancelled_after_the_grant_still_gets_the_lock() throws InterruptedException {
        BlockingQueue<Runnable> eventLoop = new LinkedBlockingQueue<>();
        CompletableFuture<Void> work = lock.lockAsync().thenAcceptAsync(HeldLock::close, eventLoop::add);
        Runnable stage = Caller.next(eventLoop);

        assertTrue(work.cancel(false));
        stage.run();

        Caller.awaitLocks(group, 0);
    }

    @Test
    void release_follows_the_fenced_writes_and_a_lost_lock_refuses_them() {
        var map = DistributedMap.of(group, "m", String.class, Integer.class);
        HeldLock released = lock.lockAsync().join();
        var written = map.fencedBy(released.grant()).putAsync("k", 1);
        Caller.start(released::releaseAsync).join().join();
        assertEquals(Optional.empty(), written.join());

        HeldLock lost = lock.lockAsync().join();
        group.get(Database.class).unlock(lost.grant().handle()).join();
        Caller.awaitAt(group, () -> !lost.grant().isValid());

        assertInstanceOf(
                RejectedException.class,
                Caller.failureOf(map.fencedBy(lost.grant()).replaceAsync("k", 1, 2)));
        assertInstanceOf(LockLostException.class, Caller.failureOf(lost.releaseAsync()));
    }

    @Test
    void lock_of_a_task_is_released_whatever_happens_to_the_task_and_its_futures() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> abandoned;
        try (HeldLock unused = lock.lockAsync().join()) {
            abandoned = lock.withLockAsync(grant -> work);
            abandoned.thenApply(String::length).cancel(false);
            lock.withLockAsync(grant -> new CompletableFuture<>()).cancel(false);
        }
        CompletableFuture<Object> throwing = lock.withLockAsync(grant -> {
            throw new ArithmeticException();
        });
        Caller.awaitLocks(group, 2);
        assertFalse(abandoned.isDone() || throwing.isDone());

        work.complete("done");

        assertEquals("done", abandoned.join());
        assertInstanceOf(ArithmeticException.class, Caller.failureOf(throwing));
        assertEquals(List.of(), group.get(Database.class).locks().join());
    }

    @Test
    void requests_with_and_without_a_timeout_are_served_in_the_order_of_their_calls() {
        HeldLock first = lock.lockAsync().join();
        CompletableFuture<Optional<HeldLock>> timed = lock.tryLockAsync(Duration.ofMinutes(1));
        CompletableFuture<Boolean> later =
                lock.withLockAsync(grant -> CompletableFuture.completedFuture(timed.isDone()));

        first.close();
        timed.join().orElseThrow().close();

        assertTrue(later.join());
    }

    @Test
    void waiting_requests_fail_when_their_node_stops() {
        Group other = consort.start("b");
        try (HeldLock unused = lock.lockAsync().join()) {
            CompletableFuture<HeldLock> waiting = DistributedLock.of(other, "x").lockAsync();
            Caller.awaitLocks(group, 2);

            consort.stop("b");

            assertInstanceOf(NotExecutedException.class, Caller.failureOf(waiting));
        }
    }
}
