package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.GroupListener;
import org.consort.RejectedException;
import org.consort.View;
import org.consort.database.Database;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@OnEachKindOfThread
class DistributedSemaphoreTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private DistributedSemaphore semaphore(String member) {
        return DistributedSemaphore.of(consort.group(member), "s", 2);
    }

    @Test
    void number_of_concurrent_holders_never_exceeds_the_number_of_permits() {
        AtomicInteger inside = new AtomicInteger();
        Caller.onAll(consort.groups(), 4, group -> {
            DistributedSemaphore semaphore = DistributedSemaphore.of(group, "s", 3);
            return () -> {
                for (int i = 0; i < 30; i++) {
                    try (var unused = i % 2 == 0
                            ? semaphore.acquire()
                            : semaphore.tryAcquire(Duration.ofMinutes(1)).orElseThrow()) {
                        assertTrue(inside.incrementAndGet() <= 3);
                        group.readPoint().join();
                        inside.decrementAndGet();
                    }
                }
                return 0;
            };
        });
        Caller.awaitLocks(consort.group("a"), 0);
    }

    @Test
    void threads_of_a_member_request_free_permits_without_waiting_for_each_other() throws InterruptedException {
        DistributedSemaphore semaphore = semaphore("a");
        semaphore.acquire().close();
        Database other = consort.group("b").get(Database.class);
        CompletableFuture<Void> isStalled = new CompletableFuture<>();
        CountDownLatch resume = new CountDownLatch(1);
        // Grants arrive on the callback thread, so no caller gets its answer while that thread is stalled.
        consort.group("a").listen(new GroupListener() {
            @Override
            public void onView(View view) {
                isStalled.complete(null);
                assertDoesNotThrow(() -> resume.await());
            }
        });
        isStalled.join();

        List<Caller<DistributedSemaphore.Permit>> callers =
                List.of(Caller.start(semaphore::acquire), Caller.start(semaphore::acquire));

        try {
            Caller.awaitAt(consort.group("b"), () -> other.locks().join().size() >= 2);
        } finally {
            resume.countDown();
        }
        callers.forEach(caller -> caller.join().close());
    }

    @Test
    void timed_out_or_interrupted_callers_leak_no_permits_or_requests() throws InterruptedException {
        var first = semaphore("a").tryAcquire(Duration.ZERO).orElseThrow();
        assertTrue(semaphore("b").tryAcquire(Duration.ZERO).isPresent());
        assertEquals(Optional.empty(), semaphore("c").tryAcquire(Duration.ofMillis(50)));
        Caller.awaitLocks(consort.group("c"), 2);
        Caller<?> waiter = Caller.start(semaphore("c")::acquire);
        Caller.awaitLocks(consort.group("c"), 3);
        waiter.thread().interrupt();
        assertInstanceOf(InterruptedException.class, waiter.failure());

        first.close();
        first.close();

        assertTrue(semaphore("c").tryAcquire(Duration.ZERO).isPresent());
        assertEquals(Optional.empty(), semaphore("c").tryAcquire(Duration.ZERO));
    }

    @Test
    void acquire_from_a_group_callback_is_rejected_instead_of_queued_behind_a_waiter() throws InterruptedException {
        DistributedSemaphore semaphore = semaphore("a");
        semaphore.acquire();
        semaphore.acquire();
        Caller.start(semaphore::acquire);
        Caller.awaitLocks(consort.group("a"), 3);
        FutureTask<?> inCallback = new FutureTask<>(semaphore::acquire);
        consort.group("a").listen(new GroupListener() {
            @Override
            public void onView(View view) {
                inCallback.run();
            }
        });
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(ExecutionException.class, inCallback::get).getCause());
    }

    @Test
    void semaphore_refuses_another_count_while_it_is_in_use() throws InterruptedException {
        DistributedSemaphore three = DistributedSemaphore.of(consort.group("b"), "s", 3);
        try (var unused = semaphore("a").acquire()) {
            String message =
                    assertThrows(RejectedException.class, three::acquire).getMessage();
            assertTrue(message.contains("semaphore 's' is in use with a count of 2, not 3"), message);
        }
        three.acquire().close();
    }

    @Test
    void permits_of_a_crashed_member_are_released() throws InterruptedException {
        var lost = semaphore("a").acquire();
        semaphore("a").acquire();
        Caller<DistributedSemaphore.Permit> waiter = Caller.start(semaphore("b")::acquire);
        Caller.awaitLocks(consort.group("c"), 3);

        consort.kill("a");

        assertTrue(waiter.join().isValid());
        assertFalse(lost.isValid());
        Caller.awaitLocks(consort.group("c"), 1);
    }

    @Test
    void waiter_whose_member_is_excluded_repeats_its_request_after_the_rejoin() throws InterruptedException {
        var held = semaphore("a").acquire();
        semaphore("a").acquire();
        Caller<DistributedSemaphore.Permit> waiter = Caller.start(semaphore("c")::acquire);
        Caller.awaitLocks(consort.group("a"), 3);
        consort.cut("c");
        consort.awaitView("a", "b");
        held.close();
        var taken = semaphore("b").tryAcquire(Duration.ZERO).orElseThrow();
        consort.heal();
        consort.awaitView("a", "b", "c");
        Caller.awaitLocks(consort.group("c"), 3);
        assertFalse(waiter.result().isDone());

        taken.close();

        assertTrue(waiter.join().isValid());
    }

    @Test
    void rejected_try_acquire_calls_do_not_prevent_others_from_getting_a_free_permit() {
        List<Boolean> granted = Caller.onAll(
                consort.groups(),
                10,
                group -> () -> DistributedSemaphore.of(group, "s", 2)
                        .tryAcquire(Duration.ZERO)
                        .isPresent());

        assertEquals(2, Collections.frequency(granted, true));
        assertEquals(2, consort.group("a").get(Database.class).locks().join().size());
    }
}
