package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@OnEachKindOfThread
class WorkQueueTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private WorkQueue<Integer> queue(String member) {
        return WorkQueue.of(consort.group(member), "q", Integer.class);
    }

    @Test
    void items_are_taken_in_the_order_in_which_they_were_added_across_members() throws InterruptedException {
        List<String> members = List.of("c", "a", "b");
        IntStream.range(0, 30).forEach(i -> queue(members.get(i % 3)).add(i));
        WorkQueue.of(consort.group("a"), "qq", Integer.class).add(-1);
        for (int i = 0; i < 30; i++) {
            assertEquals(
                    i,
                    queue(members.get(i % 2)).poll(Duration.ZERO).orElseThrow().value());
        }
        assertEquals(Optional.empty(), queue("a").poll(Duration.ofMillis(20)));
        assertEquals(30, queue("a").size());
    }

    @Test
    void competing_workers_get_each_item_once() {
        WorkQueue<Integer> producer = queue("a");
        Caller<?> adding =
                Caller.start(Executors.callable(() -> IntStream.range(0, 450).forEach(producer::add)));
        List<List<Integer>> taken = Caller.onAll(consort.groups(), 3, group -> {
            WorkQueue<Integer> queue = WorkQueue.of(group, "q", Integer.class);
            return () -> {
                List<Integer> own = new ArrayList<>();
                while (own.size() < 50) {
                    try (var item = queue.take()) {
                        own.add(item.value());
                        assertTrue(item.ack());
                    }
                }
                return own;
            };
        });
        adding.join();
        assertEquals(
                IntStream.range(0, 450).boxed().toList(),
                taken.stream().flatMap(List::stream).sorted().toList());
        Caller.awaitRows(consort.group("a"), "objects.queues", 0);
    }

    @Test
    void taking_an_item_needs_only_one_log_entry_even_with_competing_workers() {
        IntStream.range(0, 30).forEach(queue("a")::add);
        long before = consort.group("a").readPoint().join().index();

        Caller.onAll(consort.groups(), 10, group -> WorkQueue.of(group, "q", Integer.class)::take);

        assertEquals(before + 30, consort.group("a").readPoint().join().index());
    }

    @Test
    void repeatedly_failing_item_is_redelivered_after_a_delay_and_does_not_block_other_items()
            throws InterruptedException {
        queue("a").add(1);
        queue("a").add(2);
        queue("a").take().close();
        var failing = queue("a").take();
        long closedNanos = System.nanoTime();
        failing.close();

        assertFalse(failing.ack());
        assertEquals(2, queue("a").take().value());
        assertEquals(3, queue("b").take().attempt());
        assertTrue(System.nanoTime() - closedNanos >= TimeUnit.MILLISECONDS.toNanos(100));
    }

    @Test
    void item_is_redelivered_if_it_is_closed_without_an_ack_or_its_worker_crashes() throws InterruptedException {
        queue("a").add(1);
        queue("a").add(2);
        queue("b").take().close();
        var again = queue("a").take();
        assertEquals(List.of(1, 2), List.of(again.value(), again.attempt()));
        assertTrue(queue("b").take().ack());
        var waiter = Caller.start(queue("c")::take);

        consort.kill("a");

        assertEquals(List.of(1, 3), List.of(waiter.join().value(), waiter.join().attempt()));
    }

    @Test
    void paused_worker_cannot_acknowledge_or_requeue_an_item_that_another_worker_has_taken()
            throws InterruptedException {
        queue("a").add(1);
        var stale = queue("c").take();
        consort.pause("c");
        var current = queue("b").take();
        consort.resume("c");
        consort.awaitView("a", "b", "c");

        assertFalse(stale.ack());
        stale.close();

        assertEquals(Optional.empty(), queue("a").poll(Duration.ZERO));
        assertTrue(current.ack());
    }

    @Test
    void workers_can_still_take_items_when_the_queue_table_is_over_its_quota() throws InterruptedException {
        queue("a").add(1);
        consort.group("a").get(Database.class).setQuota("objects.queues", 1).join();
        assertThrows(RejectedException.class, () -> queue("a").add(2));
        queue("b").take().close();
        assertTrue(queue("b").take().ack());
    }

    @Test
    void leaving_node_can_acknowledge_its_current_item_but_cannot_take_another() throws InterruptedException {
        queue("a").add(1);
        queue("a").add(2);
        var item = queue("b").take();
        CompletableFuture<Void> left = consort.group("b").leave();

        assertThrows(NotExecutedException.class, queue("b")::take);
        assertTrue(item.ack());
        left.join();
        assertEquals(1, queue("a").take().attempt());
    }
}
