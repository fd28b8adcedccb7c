package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TimersTest {

    private static final long MILLI = 1_000_000;

    @AutoClose
    private final Timers timers = new Timers("test-timers");

    private final CountDownLatch thrice = new CountDownLatch(3);

    private void runOutOfMemoryTwice() {
        thrice.countDown();
        if (thrice.getCount() > 0) {
            throw new InternalError(new OutOfMemoryError("planted"));
        }
    }

    @Test
    void task_that_runs_out_of_memory_runs_again() throws InterruptedException {
        timers.after(0, this::runOutOfMemoryTwice);

        assertTrue(thrice.await(30, TimeUnit.SECONDS));
    }

    @Test
    void periodic_task_continues_after_any_failure() throws InterruptedException {
        AtomicInteger reported = new AtomicInteger();
        timers.every(MILLI, () -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> reported.incrementAndGet());
            thrice.countDown();
            if (thrice.getCount() == 2) {
                throw new OutOfMemoryError("planted");
            } else if (thrice.getCount() == 1) {
                throw new IllegalStateException("planted");
            }
        });

        assertTrue(thrice.await(30, TimeUnit.SECONDS));
        assertEquals(1, reported.get());
    }

    @Test
    void tasks_run_in_the_order_of_their_times_unless_they_are_cancelled() throws InterruptedException {
        List<String> ran = new CopyOnWriteArrayList<>();
        timers.after(0, () -> {
            timers.after(Long.MAX_VALUE, () -> ran.add("never"));
            timers.after(0, () -> ran.add("cancelled")).close();
            for (String name : List.of("a", "b", "c")) {
                timers.after(MILLI, () -> {
                    ran.add(name);
                    thrice.countDown();
                });
            }
        });

        assertTrue(thrice.await(30, TimeUnit.SECONDS));
        timers.close();
        assertTrue(timers.awaitEnd(TimeUnit.SECONDS.toNanos(30)));
        assertEquals(List.of("a", "b", "c"), ran);
    }

    @Test
    void wrappers_absorb_only_a_full_heap() {
        FullHeap.skipping(this::runOutOfMemoryTwice).run();
        assertEquals(2, thrice.getCount());
        FullHeap.retrying(this::runOutOfMemoryTwice).run();
        assertEquals(0, thrice.getCount());

        assertThrows(StackOverflowError.class, FullHeap.retrying(() -> {
            throw new StackOverflowError("planted");
        })::run);
    }
}
