package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.database.Key;
import org.junit.jupiter.api.Test;

class LockQueuesTest {

    private static final int HALF = LockQueues.NODE_REQUESTS / 2;

    private int members = 3;
    private final LockQueues queues = new LockQueues(() -> members);

    private List<CompletableFuture<Void>> add(String lock, int count) {
        List<CompletableFuture<Void>> waiters = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            waiters.add(new CompletableFuture<>());
            queues.add(Key.of(lock), waiters.get(i));
        }
        return waiters;
    }

    private static long admitted(List<CompletableFuture<Void>> waiters) {
        return waiters.stream().filter(CompletableFuture::isDone).count();
    }

    @Test
    void contended_lock_leaves_request_slots_for_other_locks_and_each_lock_gets_at_least_one() {
        assertEquals(HALF, admitted(add("crowded", 20_000)));
        assertEquals(HALF / 2, admitted(add("second", HALF)));

        long total = HALF + HALF / 2;
        for (int i = 0; i < 100; i++) {
            long more = admitted(add("lock" + i, HALF));
            assertTrue(more > 0);
            total += more;
        }
        assertTrue(total <= LockQueues.NODE_REQUESTS + 100, total + " requests");
    }

    @Test
    void queued_threads_are_admitted_in_order_and_can_be_removed_from_the_queue() {
        List<CompletableFuture<Void>> waiters = add("x", HALF + 3);

        queues.remove(Key.of("x"), waiters.get(HALF));
        assertEquals(HALF, admitted(waiters));
        queues.remove(Key.of("x"), waiters.get(0));
        assertEquals(HALF + 1, admitted(waiters));
        assertTrue(waiters.get(HALF + 1).isDone());

        waiters.forEach(waiter -> queues.remove(Key.of("x"), waiter));
        assertEquals(HALF, admitted(add("y", HALF + 1)));
    }

    @Test
    void limit_of_lock_requests_per_node_shrinks_in_a_large_group() {
        members = 64;

        assertEquals(64, admitted(add("x", HALF)));
    }
}
