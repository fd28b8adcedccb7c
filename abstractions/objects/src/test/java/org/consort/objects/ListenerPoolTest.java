package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how the listener pool grows. The tests decide when the pool's threads and its timer run. A task that runs
 * another thread simulates a listener that is blocked meanwhile.
 */
class ListenerPoolTest {

    private final List<Runnable> threads = new ArrayList<>();
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final ListenerPool pool = new ListenerPool(ListenerPool.THREADS, threads::add, timers::add);

    /** Queues a task that runs an action while all other usual threads are blocked. */
    private void whileOthersAreBlocked(Runnable action) {
        IntStream.range(1, ListenerPool.THREADS)
                .forEach(i -> pool.execute(() -> threads.get(i).run()));
        pool.execute(action);
    }

    @Test
    void pool_does_not_grow_while_listener_calls_keep_completing() {
        whileOthersAreBlocked(() -> {});
        for (int check = 0; check < 100; check++) {
            IntStream.range(0, ListenerPool.MIN_CALLS).forEach(i -> pool.execute(() -> {}));
            pool.execute(() -> timers.remove().run());
        }

        threads.get(0).run();

        assertEquals(ListenerPool.THREADS, threads.size());
    }

    @Test
    void pool_grows_up_to_its_limit_while_all_listeners_are_blocked() {
        whileOthersAreBlocked(
                () -> IntStream.range(0, 1000).forEach(i -> timers.remove().run()));
        pool.execute(() -> {});

        threads.get(0).run();

        assertEquals(ListenerPool.MAX_THREADS, threads.size());
    }

    @Test
    void burst_of_brief_tasks_starts_one_thread_besides_the_one_that_runs_them() {
        IntStream.range(0, 1000).forEach(i -> pool.execute(() -> {}));

        threads.get(0).run();

        assertEquals(2, threads.size());
    }

    @Test
    void task_behind_blocked_ones_gets_a_thread_without_a_check() {
        List<Integer> threadsAtItsStart = new ArrayList<>();
        whileOthersAreBlocked(() -> threadsAtItsStart.add(threads.size()));

        threads.get(0).run();

        assertEquals(List.of(ListenerPool.THREADS), threadsAtItsStart);
        assertTrue(timers.isEmpty());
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
