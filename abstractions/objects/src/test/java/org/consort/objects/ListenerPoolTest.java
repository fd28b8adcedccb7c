package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how the listener pool grows. The tests decide when the pool's threads and its timer run. A thread that the test
 * does not run simulates a thread that is blocked in a listener.
 */
class ListenerPoolTest {

    private final List<Runnable> threads = new ArrayList<>();
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final ListenerPool pool = new ListenerPool(ListenerPool.THREADS, threads::add, timers::add);

    @Test
    void pool_does_not_grow_while_listener_calls_keep_completing() {
        for (int check = 0; check < 100; check++) {
            IntStream.range(0, ListenerPool.MIN_CALLS).forEach(i -> pool.execute(() -> {}));
            pool.execute(() -> timers.remove().run());
        }

        threads.get(0).run();

        assertEquals(ListenerPool.THREADS, threads.size());
    }

    @Test
    void pool_grows_up_to_its_limit_while_all_listeners_are_blocked() {
        IntStream.range(0, 10_000).forEach(i -> pool.execute(() -> {}));

        IntStream.range(0, 1000).forEach(i -> timers.remove().run());

        assertEquals(ListenerPool.MAX_THREADS, threads.size());
    }

    @Test
    void short_tasks_share_one_thread_and_get_more_threads_while_they_are_stalled() {
        List<Runnable> brief = new ArrayList<>(Collections.nCopies(ListenerPool.MIN_CALLS, () -> {}));
        // The first check finds enough progress. The second finds a stall.
        brief.add(() -> IntStream.range(0, 2).forEach(i -> timers.remove().run()));
        brief.add(() -> {});
        pool.executeAll(brief);
        assertEquals(1, threads.size());

        threads.get(0).run();

        assertTrue(threads.size() > ListenerPool.THREADS / 2, threads.size() + " threads");
    }

    @Test
    void short_tasks_still_queued_at_a_progress_check_get_the_default_number_of_threads() {
        List<Runnable> brief = new ArrayList<>(Collections.nCopies(ListenerPool.MIN_CALLS, () -> {}));
        brief.add(() -> timers.remove().run());
        brief.add(() -> {});
        pool.executeAll(brief);

        threads.get(0).run();

        assertEquals(ListenerPool.THREADS, threads.size());
    }

    @Test
    void continuously_busy_listener_does_not_starve_other_listeners() {
        List<String> calls = new ArrayList<>();
        List<Runnable> trigger = new ArrayList<>();
        trigger.add(pool.serial(() -> {
            calls.add("busy");
            if (calls.size() < 3) {
                trigger.get(0).run();
            }
        }));
        trigger.get(0).run();
        pool.execute(() -> calls.add("other"));

        threads.get(0).run();

        assertEquals(List.of("busy", "other", "busy"), calls);
    }
}
