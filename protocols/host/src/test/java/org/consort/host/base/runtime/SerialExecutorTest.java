package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SerialExecutorTest {

    private final Queue<Runnable> drains = new ArrayDeque<>();
    private final SerialExecutor executor = new SerialExecutor("serial", drains::add);
    private final List<Object> seen = new ArrayList<>();

    private void drain() throws InterruptedException {
        Thread thread = new Thread(drains.remove());
        thread.setUncaughtExceptionHandler((failed, e) -> seen.add(e.getClass()));
        thread.start();
        thread.join();
    }

    @Test
    void tasks_run_in_order_on_one_borrowed_thread_that_is_released_when_the_queue_is_empty() throws Exception {
        executor.execute(
                () -> executor.execute(() -> seen.add(Thread.currentThread().getName())));
        executor.execute(() -> seen.add(1));
        drain();
        assertEquals(0, drains.size());

        executor.execute(() -> seen.add(2));
        executor.close();
        assertFalse(executor.offer(() -> seen.add(3)));
        drain();

        assertEquals(List.of(1, "serial", 2), seen);
    }

    @Test
    void tasks_whose_thread_was_lost_get_another_one_when_the_executor_resumes() throws Exception {
        executor.execute(() -> seen.add(1));
        drains.clear();

        Awaitility.await().until(() -> {
            executor.resume();
            return !drains.isEmpty();
        });
        drain();

        assertEquals(List.of(1), seen);
    }

    @Test
    void neither_an_error_nor_an_interrupt_affects_the_next_task() throws Exception {
        executor.execute(() -> {
            Thread.currentThread().interrupt();
            throw new StackOverflowError();
        });
        executor.execute(() -> seen.add(Thread.currentThread().isInterrupted()));
        drain();

        assertEquals(List.of(StackOverflowError.class, false), seen);
    }

    @Test
    void groups_share_threads_but_a_blocked_group_does_not_delay_other_groups(@TempDir Path folder) throws Exception {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Set<Thread> threads = new HashSet<>();
        try (JvmEnvironment environment = new JvmEnvironment("a", folder, false)) {
            environment.executor("blocked", "callbacks").execute(end::join);
            for (int i = 0; i < 1_000; i++) {
                threads.add(
                        CompletableFuture.supplyAsync(Thread::currentThread, environment.executor("g" + i, "callbacks"))
                                .get());
            }
        } finally {
            end.complete(null);
        }

        assertTrue(threads.size() < 500, threads.size() + " threads");
    }

    @Test
    void shared_thread_inherits_no_thread_locals_from_the_caller_that_started_it(@TempDir Path folder)
            throws Exception {
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        tenant.set("one");
        try (JvmEnvironment environment = new JvmEnvironment("a", folder, false)) {
            assertTrue(CompletableFuture.supplyAsync(() -> tenant.get() == null, environment.executor("g", "callbacks"))
                    .get());
        } finally {
            tenant.remove();
        }
    }
}
