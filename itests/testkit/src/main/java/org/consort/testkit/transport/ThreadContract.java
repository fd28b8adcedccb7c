package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.spi.CallbackFuture;
import org.consort.spi.transport.GroupThread;
import org.junit.jupiter.api.Test;

/** Tests the group's thread: tasks run in order, there is a single timer, and the clock never goes backwards. */
public interface ThreadContract extends UsesTestBed {

    @Test
    default void tasks_run_in_order_on_the_group_thread_and_are_followed_by_the_end_of_burst_callback() {
        TestMember a = bed().member("a");
        GroupThread thread = a.channel().thread();
        List<Integer> ran = new ArrayList<>();
        AtomicInteger onOtherThread = new AtomicInteger();
        int before = a.bursts();
        for (int i = 0; i < 1000; i++) {
            int number = i;
            thread.execute(() -> {
                ran.add(number);
                onOtherThread.addAndGet(thread.isCurrent() ? 0 : 1);
            });
        }
        assertFalse(thread.isCurrent());
        assertEquals(1000, a.call(ran::size));
        for (int i = 0; i < 1000; i++) {
            assertEquals(i, ran.get(i));
        }
        assertEquals(0, onOtherThread.get());
        bed().await().until("a burst ends", () -> a.bursts() > before);
    }

    @Test
    default void tasks_submitted_concurrently_by_many_threads_all_run() throws InterruptedException {
        TestMember a = bed().member("a");
        AtomicInteger count = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        CountDownLatch go = new CountDownLatch(1);
        for (int t = 0; t < 4; t++) {
            Thread thread = new Thread(() -> {
                for (int i = 0; i < 5000; i++) {
                    a.channel().thread().execute(count::incrementAndGet);
                }
                go.countDown();
            });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertEquals(20_000, a.call(count::get));
    }

    @Test
    default void task_that_throws_does_not_prevent_later_tasks_from_running() {
        TestMember a = bed().member("a");
        a.channel().thread().execute(() -> {
            throw new IllegalStateException("thrown by a test, on purpose");
        });
        assertEquals(1, a.call(() -> 1));
    }

    @Test
    default void blocking_on_a_request_future_on_the_group_thread_throws() {
        CallbackFuture<Boolean> request = new CallbackFuture<>(() -> {});
        Exception thrown =
                bed().member("a").call(() -> assertThrows(Exception.class, () -> request.get(0, TimeUnit.SECONDS)));
        assertInstanceOf(IllegalStateException.class, thrown, "run the thread as ThreadRole.EVENT_LOOP");
    }

    @Test
    default void timer_fires_once_and_not_before_its_deadline() {
        TestMember a = bed().member("a");
        GroupThread thread = a.channel().thread();
        AtomicLong due = new AtomicLong();
        a.runOnChannel(open -> {
            due.set(thread.nowNanos() + 30_000_000);
            thread.wakeAt(due.get());
        });
        a.until("deadline");
        assertTrue(a.call(() -> thread.nowNanos() - due.get()) >= 0);
        a.runOnChannel(open -> thread.wakeAt(thread.nowNanos() + 1_000_000));
        a.until("deadline", 2);
        assertEquals(2, a.count("deadline"));
    }

    @Test
    default void setting_the_timer_replaces_its_previous_deadline() {
        TestMember a = bed().member("a");
        GroupThread thread = a.channel().thread();
        AtomicLong due = new AtomicLong();
        a.runOnChannel(open -> {
            thread.wakeAt(thread.nowNanos() + 1_000_000);
            due.set(thread.nowNanos() + 60_000_000);
            thread.wakeAt(due.get());
        });
        a.until("deadline");
        assertTrue(a.call(() -> thread.nowNanos() - due.get()) >= 0, "the later timer replaces the earlier one");
        a.runOnChannel(open -> {
            thread.wakeAt(thread.nowNanos() + 3_600_000_000_000L);
            thread.wakeAt(thread.nowNanos() + 1_000_000);
        });
        a.until("deadline", 2);
        a.runOnChannel(open -> {
            thread.wakeAt(thread.nowNanos() + 1_000_000);
            thread.wakeAt(Long.MAX_VALUE);
        });
        long start = a.call(thread::nowNanos);
        bed().await().until("time passes", () -> a.call(thread::nowNanos) - start > 20_000_000);
        assertEquals(2, a.count("deadline"), "no timer is set");
    }

    @Test
    default void timer_with_a_deadline_in_the_past_fires_immediately() {
        TestMember a = bed().member("a");
        a.runOnChannel(open -> a.channel().thread().wakeAt(a.channel().thread().nowNanos() - 1));
        a.until("deadline");
    }
}
