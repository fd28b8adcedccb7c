package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {

    @Test
    void tasks_that_wait_for_a_queued_task_do_not_deadlock_and_too_many_waits_throw() throws Exception {
        WorkerPool pool =
                new WorkerPool("test", 2, CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS)::execute);
        int tasks = WorkerPool.MAX_WAITING + WorkerPool.MAX_WAITING_IN_RESERVE + 20;
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        CompletableFuture<Exception> refusal = new CompletableFuture<>();
        CountDownLatch ended = new CountDownLatch(tasks);
        try {
            for (int i = 0; i < tasks; i++) {
                pool.execute(() -> {
                    try {
                        last.join();
                    } catch (RuntimeException e) {
                        refusal.complete(e);
                    }
                    ended.countDown();
                });
            }
            assertInstanceOf(IllegalStateException.class, refusal.get(120, TimeUnit.SECONDS));
            pool.execute(() -> last.complete(true));

            assertTrue(ended.await(120, TimeUnit.SECONDS));
        } finally {
            last.complete(false);
            pool.close();
        }
    }
}
