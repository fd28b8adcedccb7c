package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@OnEachKindOfThread
class TopicTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final BlockingQueue<Integer> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> mayContinue = new CompletableFuture<>();

    @Test
    void all_subscribers_get_the_same_order_even_if_one_rejoins() throws InterruptedException {
        BlockingQueue<Integer> atC = new LinkedBlockingQueue<>();
        Topic.of(consort.group("a"), "t", Integer.class).subscribe(received::add);
        Topic.of(consort.group("c"), "t", Integer.class).subscribe(atC::add);
        consort.cut("c");
        consort.awaitView("a", "b");
        AtomicInteger numbers = new AtomicInteger();
        Caller.onAll(consort.groups().subList(0, 2), 2, group -> () -> {
            IntStream.range(0, 25)
                    .forEach(i -> Topic.of(group, "t", Integer.class).publish(numbers.incrementAndGet()));
            return 0;
        });
        consort.heal();

        Set<Integer> seen = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            int message = Caller.next(received);
            assertEquals(message, Caller.next(atC));
            assertTrue(seen.add(message));
        }
    }

    @Test
    void subscriber_whose_queue_overflows_catches_up_without_losing_messages() throws InterruptedException {
        Topic<byte[]> topic = overflowQueue();
        mayContinue.complete(null);
        topic.publish(new byte[] {100});
        for (int i = 0; i <= 100; i++) {
            assertEquals(i, Caller.next(received));
        }
    }

    @Test
    void subscriber_that_lags_behind_a_compaction_is_notified_of_missed_messages() throws InterruptedException {
        Topic<byte[]> topic = overflowQueue();
        Database database = consort.group("a").get(Database.class);
        database.compact(database.revision()).join();
        mayContinue.complete(null);
        topic.publish(new byte[] {100});

        int expected = 0;
        for (int message = Caller.next(received); message >= 0; message = Caller.next(received)) {
            assertEquals(expected++, message);
        }
        assertTrue(expected < 100);
        assertEquals(100, Caller.next(received));
    }

    @Test
    void asynchronous_messages_of_each_node_arrive_in_order_although_the_nodes_race_to_create_the_table()
            throws InterruptedException {
        int count = MessageBatch.LIMIT + 100;
        Topic.of(consort.group("c"), "t", Integer.class).subscribe(received::add);

        Caller.onAll(consort.groups(), 1, group -> () -> {
            Topic<Integer> topic = Topic.of(group, "t", Integer.class);
            int first = consort.groups().indexOf(group) * count;
            var futures = IntStream.range(first, first + count - 1)
                    .mapToObj(topic::publishAsync)
                    .toList();
            topic.publish(first + count - 1);
            futures.forEach(CompletableFuture::join);
            return 0;
        });

        int[] next = new int[consort.groups().size()];
        for (int i = 0; i < next.length * count; i++) {
            int message = Caller.next(received);
            assertEquals(next[message / count]++, message % count);
        }
    }

    @Test
    void asynchronous_message_with_a_lost_grant_fails_alone() throws InterruptedException {
        Group group = consort.group("a");
        Topic<Integer> topic = Topic.of(group, "t", Integer.class);
        topic.subscribe(received::add);
        topic.publish(0);
        DistributedLock lock = DistributedLock.of(group, "x");
        lock.lock();
        group.get(Database.class).unlock(lock.grant().handle()).join();

        var before = topic.unfenced().publishAsync(1);
        var fenced = topic.publishAsync(-1);
        var after = topic.unfenced().publishAsync(2);

        assertTrue(Outcome.of(fenced).join().isRejected(DatabaseError.STALE_TOKEN));
        List.of(before, after).forEach(CompletableFuture::join);
        assertThrows(LockLostException.class, lock::unlock);
        for (int i = 0; i <= 2; i++) {
            assertEquals(i, Caller.next(received));
        }
    }

    private Topic<byte[]> overflowQueue() {
        Topic<byte[]> topic = Topic.of(consort.group("a"), "t", byte[].class);
        topic.subscribe(new Topic.Subscriber<>() {
            @Override
            public void onMessage(byte[] message) {
                mayContinue.join();
                received.add((int) message[0]);
            }

            @Override
            public void missed() {
                received.add(-1);
            }
        });
        for (byte i = 0; i < 100; i++) {
            topic.publish(ByteBuffer.allocate(64 << 10).put(i).array());
        }
        return topic;
    }
}
