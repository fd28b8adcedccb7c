package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

@OnEachKindOfThread
class CountersTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    @Test
    void parallel_increments_return_each_number_once() {
        List<long[]> seen = Caller.onAll(consort.groups(), 4, group -> {
            DistributedCounter counter = DistributedCounter.of(group, "n");
            return () ->
                    LongStream.generate(counter::incrementAndGet).limit(100).toArray();
        });
        assertArrayEquals(
                LongStream.rangeClosed(1, 1200).toArray(),
                seen.stream().flatMapToLong(LongStream::of).sorted().toArray());
    }

    @Test
    void missing_counter_reads_as_zero_and_an_overflowing_increment_is_rejected() {
        DistributedCounter a = DistributedCounter.of(consort.group("a"), "n");
        DistributedCounter b = DistributedCounter.of(consort.group("b"), "n");
        assertEquals(0, a.get());
        assertFalse(a.compareAndSet(1, 2));
        assertTrue(a.compareAndSet(0, Long.MAX_VALUE));
        assertThrows(RejectedException.class, b::incrementAndGet);
        assertEquals(Long.MAX_VALUE, b.get());
        b.delete();
        assertEquals(-1, a.decrementAndGet());
    }

    @Test
    void call_waits_on_a_node_that_is_still_joining_and_fails_on_a_node_that_has_left() {
        DistributedCounter counter = DistributedCounter.of(consort.start("d"), "n");
        assertEquals(1, counter.incrementAndGet());
        consort.stop("d");
        assertThrows(NotExecutedException.class, counter::incrementAndGet);
    }

    @Test
    void a_million_generated_ids_are_unique_and_need_few_log_entries() {
        long before = consort.group("a").readPoint().join().index();
        List<long[]> ids = Caller.onAll(consort.groups(), 2, group -> {
            IdGenerator generator = IdGenerator.of(group, "n");
            return () -> LongStream.generate(generator::next).limit(170_000).toArray();
        });
        ids.forEach(own -> assertArrayEquals(LongStream.of(own).sorted().toArray(), own));
        long[] all = ids.stream().flatMapToLong(LongStream::of).sorted().toArray();
        assertTrue(all[0] > 0 && IntStream.range(1, all.length).allMatch(i -> all[i - 1] < all[i]));
        assertTrue(consort.group("a").readPoint().join().index() - before < 120);
    }

    @Test
    void a_latch_opens_when_all_members_have_counted_down() throws InterruptedException {
        Function<String, DistributedCountDownLatch> latch =
                name -> DistributedCountDownLatch.of(consort.group(name), "l", 2);
        Caller<Boolean> waiter = Caller.start(() -> latch.apply("c").await(Duration.ofMinutes(1)));
        latch.apply("a").countDown();
        assertEquals(1, latch.apply("b").getCount());
        assertFalse(latch.apply("b").await(Duration.ofMillis(20)));
        assertFalse(waiter.result().isDone());

        latch.apply("b").countDown();

        assertTrue(waiter.join());
        assertTrue(latch.apply("a").await(Duration.ZERO));
    }

    @Test
    void a_latch_in_use_refuses_another_count_until_it_is_deleted() {
        DistributedCountDownLatch three = DistributedCountDownLatch.of(consort.group("a"), "l", 3);
        DistributedCountDownLatch one = DistributedCountDownLatch.of(consort.group("b"), "l", 1);
        three.countDown();

        for (Executable call : List.<Executable>of(one::countDown, one::getCount, one::await)) {
            String message = assertThrows(RejectedException.class, call).getMessage();
            assertTrue(message.contains("latch 'l' is in use with a count of 3, not 1"), message);
        }
        assertEquals(2, three.getCount());

        three.delete();
        one.countDown();
        assertEquals(0, one.getCount());
    }

    @Test
    void a_latch_keeps_the_calls_of_a_release_that_stored_no_count() {
        Database database = consort.group("a").get(Database.class);
        database.create("objects.latches").join();
        database.submit(Transaction.builder()
                        .add("objects.latches", Key.of("l"), 1)
                        .build())
                .join();
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(consort.group("b"), "l", 3);

        assertEquals(2, latch.getCount());
        latch.countDown();
        assertEquals(1, latch.getCount());
    }

    @Test
    void a_waiter_of_a_latch_fails_when_its_node_leaves() {
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(consort.group("c"), "l", 1);
        Caller<Boolean> waiter = Caller.start(() -> latch.await(Duration.ofDays(1)));
        Database database = consort.group("c").get(Database.class);
        Caller.awaitAt(
                consort.group("c"),
                () -> database.statistics().text("database.watches").equals("1"));
        consort.stop("c");
        assertInstanceOf(NotExecutedException.class, waiter.failure());
    }

    @Test
    void invalid_counter_names_are_rejected() {
        for (String name : List.of("", "a\0b", "x".repeat(257), "\ud800")) {
            assertThrows(IllegalArgumentException.class, () -> DistributedCounter.of(consort.group("a"), name));
        }
    }
}
