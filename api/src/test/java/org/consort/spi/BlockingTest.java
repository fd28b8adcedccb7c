package org.consort.spi;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BlockingTest {

    @Test
    void a_worker_of_the_common_pool_does_not_run_its_queued_tasks_while_it_waits() {
        AtomicInteger nested = new AtomicInteger();
        CompletableFuture.runAsync(() -> {
                    Thread waiter = Thread.currentThread();
                    CompletableFuture<Void> last = new CallbackFuture<>();
                    CountDownLatch queued = new CountDownLatch(1);
                    AtomicInteger left = new AtomicInteger(10_000);
                    for (int i = left.get(); i > 0; i--) {
                        CompletableFuture.runAsync(() -> {
                            assertDoesNotThrow(() -> queued.await());
                            nested.addAndGet(Thread.currentThread().equals(waiter) ? 1 : 0);
                            if (left.decrementAndGet() == 0) {
                                last.complete(null);
                            }
                        });
                    }
                    queued.countDown();
                    last.join();
                })
                .join();

        assertEquals(0, nested.get());
    }

    @Test
    void fork_join_worker_can_wait_even_if_its_pool_cannot_start_a_spare_thread() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 1, TimeUnit.SECONDS);
        FutureTask<Boolean> wait = new FutureTask<>(() -> Blocking.await(new CompletableFuture<>(), 1_000));
        pool.execute(wait);

        assertFalse(wait.get());
        pool.shutdown();
    }

    @Test
    void wait_on_a_fork_join_worker_still_times_out_while_its_pool_is_shutting_down() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(1);
        FutureTask<Boolean> wait = new FutureTask<>(() -> {
            pool.shutdownNow();
            return Blocking.awaitUninterruptibly(new CompletableFuture<>(), 1_000);
        });
        pool.execute(wait);

        assertFalse(wait.get());
    }

    @Test
    void timed_out_or_interrupted_wait_leaves_no_dependent_stage_on_the_future() {
        CompletableFuture<Void> never = new CallbackFuture<>();
        assertThrows(TimeoutException.class, () -> never.get(1, TimeUnit.NANOSECONDS));
        Thread.currentThread().interrupt();
        assertFalse(Blocking.awaitUninterruptibly(never, 1_000));
        assertThrows(InterruptedException.class, never::get);

        assertEquals(0, never.getNumberOfDependents());
    }
}
